package lifecycle

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

func newVoter(name string, ready bool) v1alpha1.MemberStatus {
	return v1alpha1.MemberStatus{Name: name, ID: "id-" + name, Role: v1alpha1.RoleVoter, Ready: ready}
}

// TestReplacementKeepsQuorum verifies that a replacement is rejected if the remaining voters would have no quorum.
func TestReplacementKeepsQuorum(t *testing.T) {
	unknown := v1alpha1.MemberStatus{Name: "a", ID: "id-a"}
	for _, test := range []struct {
		name    string
		members []v1alpha1.MemberStatus // The first member is replaced.
		wantErr string
	}{
		{"one of three is down", []v1alpha1.MemberStatus{newVoter("a", false), newVoter("b", true), newVoter("c", true)}, ""},
		{"all three are ready", []v1alpha1.MemberStatus{newVoter("a", true), newVoter("b", true), newVoter("c", true)}, ""},
		{"two of three are down", []v1alpha1.MemberStatus{newVoter("a", false), newVoter("b", false), newVoter("c", true)}, "only 1 ready"},
		{"two of five are down", []v1alpha1.MemberStatus{
			newVoter("a", false),
			newVoter("b", false),
			newVoter("c", true),
			newVoter("d", true),
			newVoter("e", true),
		}, ""},
		{"the only member is ready", []v1alpha1.MemberStatus{newVoter("a", true)}, ""},
		{"the only member is down", []v1alpha1.MemberStatus{newVoter("a", false)}, "the only member"},
		{"there is no quorum", []v1alpha1.MemberStatus{unknown, unknown, unknown}, "the voters of demo are unknown"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := plugintest.NewCluster("", test.members...)
			_, err := describeReplacement(c, &c.Status.Members[0])
			switch {
			case test.wantErr == "" && err != nil:
				t.Errorf("unexpected error: %v", err)
			case test.wantErr != "" && (err == nil || !strings.Contains(err.Error(), test.wantErr)):
				t.Errorf("want an error with %q, got %v", test.wantErr, err)
			}
		})
	}
}

// TestReplaced verifies that a replacement is pending until the member has a new ID, and fails if the annotation
// changes before that.
func TestReplaced(t *testing.T) {
	c := plugintest.NewCluster("", newVoter("a", false), newVoter("b", true))
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationReplace, "id-a")
	if done, err := isReplaced(c, "a", "id-a"); done || err != nil {
		t.Errorf("while the replacement is pending: %v, %v", done, err)
	}
	plugintest.RequireExitCode(t, checkNoOtherReplacement(c, "id-b"), exit.Stalled, "a (id-a)", "one at a time")
	if err := checkNoOtherReplacement(c, "id-a"); err != nil {
		t.Errorf("repeating the same request: %v", err)
	}
	c.Annotations[v1alpha1.AnnotationReplace] = "id-b"
	_, err := isReplaced(c, "a", "id-a")
	plugintest.RequireExitCode(t, err, exit.Failed, "a was not replaced", "while this command was waiting")
	c.Status.Members[0].ID = "id-new"
	if _, err := isReplaced(c, "a", "id-a"); err != nil {
		t.Errorf("annotation reused after the member got a new ID: %v", err)
	}
	c.Annotations[v1alpha1.AnnotationReplace] = "id-a"
	if err := checkNoOtherReplacement(c, "id-b"); err != nil {
		t.Errorf("a completed replacement blocks the next one: %v", err)
	}
}

// TestRequestReplacement verifies that the second of two concurrent requests does not overwrite the first.
func TestRequestReplacement(t *testing.T) {
	c := plugintest.NewCluster("", newVoter("a", true), newVoter("b", true))
	sess := plugintest.NewSession(t, nil, c)
	plugintest.Must(t, requestReplacement(t.Context(), sess, c, "id-a"))
	plugintest.RequireExitCode(t, requestReplacement(t.Context(), sess, c, "id-b"), exit.Stalled, "a (id-a)") // c is stale: it lacks the first annotation.
}
