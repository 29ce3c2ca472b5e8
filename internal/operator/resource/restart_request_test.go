package resource_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/operator/resource"
)

// TestRestartRequests verifies which edits count as a request, and that the record is stable and bounded after each.
func TestRestartRequests(t *testing.T) {
	in := defaultInputs()
	c, live := in.Cluster, resource.LiveState{StatefulSet: resource.StatefulSet(in)}
	c.Status.Operator = "system/a"
	template := &live.StatefulSet.Spec.Template
	var number int64
	wantRestarts := func(restarts int64) {
		t.Helper()
		c.Status.Record.Restart, _ = resource.NextRestartRecord(c, live)
		number += restarts
		again, _ := resource.NextRestartRecord(c, live)
		if again.Number != number || len(again.Requests) > 32 || len(fmt.Sprint(again)) > 8192 || !reflect.DeepEqual(again, c.Status.Record.Restart) {
			t.Fatalf("want number %d, got %+v and then %+v", number, c.Status.Record.Restart, again)
		}
	}
	inGit := new(metav1.Unix(1000, 0))
	c.Spec.Update.RestartAfter = inGit
	wantRestarts(0)
	live.Formed = true
	wantRestarts(0)
	for _, name := range []string{"kubectl.kubernetes.io/restartedAt", "reloader.stakater.com/last-reloaded-from"} {
		template.Annotations[name] = strings.Repeat("x", 10000)
		wantRestarts(1)
		delete(template.Annotations, name)
		wantRestarts(0)
	}
	template.Annotations["example.com/other"] = "x"
	wantRestarts(0)
	container := &template.Spec.Containers[0]
	for _, hash := range []string{"a", "b", "a"} { // A Secret is changed, and changed back.
		container.Env = []corev1.EnvVar{{Name: "STAKATER_ENV_SECRET", Value: hash}}
		wantRestarts(1)
	}
	for i := range 100 {
		container.Env = append(container.Env, corev1.EnvVar{Name: fmt.Sprint("STAKATER_", i/2), Value: fmt.Sprint(i)})
	}
	wantRestarts(1)
	for i := range int64(50) {
		c.Spec.Update.RestartAfter = new(metav1.Unix(i, 0))
		wantRestarts(1)
		c.Spec.Update.RestartAfter = inGit
		wantRestarts(0)
	}
}
