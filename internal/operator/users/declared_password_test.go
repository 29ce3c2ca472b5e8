package users

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/savedtext"
)

func judgeSaved(saved []byte, allowed string) declaredPassword {
	u := newUser("app")
	u.Spec.PasswordFrom = &v1alpha1.PasswordSource{SecretName: "vault", Key: "key"}
	return judgePassword(u, &corev1.Secret{Annotations: map[string]string{v1alpha1.AnnotationPasswordFor: allowed}, Data: map[string][]byte{"key": saved}})
}

func TestSavedText(t *testing.T) {
	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		saved := save.Secret(map[string][]byte{"key": []byte("pässword\n")})["key"]
		got := judgeSaved(saved, "app")
		if got.password != "pässword" || (got.difference == "") != (string(saved) == got.password) {
			t.Errorf("%q gives %+v", saved, got)
		}
	})
}

func TestJudgePassword(t *testing.T) {
	for _, c := range []struct{ saved, allowed, password, text string }{
		{"secret", "other, app", "secret", ""},
		{"secret\r\n", "app", "secret", "ends with a line break"},
		{"secret ", "app", "secret ", "white space, which is part of the password"},
		{"", "app", "", "is missing or empty"},
		{"\xff", "app", "", "is not text"},
		{strings.Repeat("x", maxPasswordBytes+1), "app", "", "longer than 72 bytes"},
		{"secret", "", "", "password-for=app"},
		{"", "application", "", "add a comma and app"},
	} {
		got := judgeSaved([]byte(c.saved), c.allowed)
		if text := got.difference + got.problem.Message.String(); got.password != c.password || !strings.Contains(text, c.text) || (text == "") != (c.text == "") {
			t.Errorf("%+v: got %q and %q", c, got.password, text)
		}
	}
}
