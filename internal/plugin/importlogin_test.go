package plugin

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestUserIsNotExpanded(t *testing.T) {
	pod := &corev1.PodSpec{Containers: []corev1.Container{{}}}
	(&login{user: "a$$b", passwordFrom: &corev1.SecretKeySelector{}}).give(pod)
	if got := pod.Containers[0].Env[0].Value; got != "a$$$$b" {
		t.Errorf("the user is %q", got)
	}
}
