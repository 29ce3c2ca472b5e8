package plugin

import (
	"bufio"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// newCluster returns an EtcdCluster named demo with the given status.
func newCluster(leader string, members ...v1alpha1.MemberStatus) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{}
	c.Name, c.Status.Leader, c.Status.Members = "demo", leader, members
	return c
}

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
		{"two of five are down", []v1alpha1.MemberStatus{newVoter("a", false), newVoter("b", false), newVoter("c", true), newVoter("d", true), newVoter("e", true)}, ""},
		{"the only member is ready", []v1alpha1.MemberStatus{newVoter("a", true)}, ""},
		{"the only member is down", []v1alpha1.MemberStatus{newVoter("a", false)}, "the only member"},
		{"there is no quorum", []v1alpha1.MemberStatus{unknown, unknown, unknown}, "the voters of demo are unknown"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newCluster("", test.members...)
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
	c := newCluster("", newVoter("a", false), newVoter("b", true))
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationReplace, "id-a")
	if done, err := isReplaced(c, "a", "id-a"); done || err != nil {
		t.Errorf("while the replacement is pending: %v, %v", done, err)
	}
	requireExitCode(t, checkNoOtherReplacement(c, "id-b"), exitStalled, "a (id-a)", "one at a time")
	if err := checkNoOtherReplacement(c, "id-a"); err != nil {
		t.Errorf("repeating the same request: %v", err)
	}
	c.Annotations[v1alpha1.AnnotationReplace] = "id-b"
	_, err := isReplaced(c, "a", "id-a")
	requireExitCode(t, err, exitFailed, "a was not replaced", "while this command was waiting")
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
	c := newCluster("", newVoter("a", true), newVoter("b", true))
	k := newFakeSession(t, nil, c)
	must(t, k.requestReplacement(t.Context(), c, "id-a"))
	requireExitCode(t, k.requestReplacement(t.Context(), c, "id-b"), exitStalled, "a (id-a)") // c is stale: it lacks the first annotation.
}

// TestPausedMeanwhile verifies that waiting for a cluster fails if the cluster is paused.
func TestPausedMeanwhile(t *testing.T) {
	t.Parallel()
	c := newCluster("")
	c.Spec.Paused = true
	k := newFakeSession(t, nil, c)
	err := k.waitForCluster(t.Context(), waitOptions{wait: true, timeout: time.Minute}, c, "", func(*v1alpha1.EtcdCluster) (bool, error) { return false, nil })
	requireExitCode(t, err, exitStalled, "spec.paused")
}

// TestHibernationReverted verifies that hibernate and wake fail if spec.hibernated is reverted while they wait.
func TestHibernationReverted(t *testing.T) {
	c := newCluster("")
	_, err := isHibernationApplied(c, true)
	requireExitCode(t, err, exitFailed, "spec.hibernated was set back to false")
	c.Spec.Hibernated = true
	_, err = isHibernationApplied(c, false)
	requireExitCode(t, err, exitFailed, "spec.hibernated was set back to true")
	if done, err := isHibernationApplied(c, true); done || err != nil {
		t.Errorf("while hibernation is in progress: %v, %v", done, err)
	}
	requireExitCode(t, checkActive(c), exitStalled, "kubectl quorate wake demo")
	c.Spec.Hibernated, c.Spec.Paused = false, true
	requireExitCode(t, checkActive(c), exitStalled, "spec.paused", "kubectl patch etcd demo")
}

// TestResumeLogOptions verifies that following a log does not replay it from the start, even if no line has been
// printed yet.
func TestResumeLogOptions(t *testing.T) {
	if o := resumeLogOptions(time.Time{}, 1500*time.Millisecond); o.SinceSeconds == nil || *o.SinceSeconds != 3 {
		t.Errorf("without a printed line: got %+v", o)
	}
	if o := resumeLogOptions(time.Now(), time.Hour); o.SinceTime == nil || o.SinceSeconds != nil {
		t.Errorf("after a printed line: got %+v", o)
	}
}

// TestRestartOrder verifies that only the selected members restart, by descending ordinal with the leader last.
func TestRestartOrder(t *testing.T) {
	c := newCluster("demo-1", newVoter("demo-0", true), newVoter("demo-1", true), newVoter("demo-2", true))
	for selected, want := range map[string]string{"": "demo-2 demo-0 demo-1", "demo-1 demo-0": "demo-0 demo-1"} {
		order, err := restartOrder(c, strings.Fields(selected))
		if got := strings.Join(order, " "); err != nil || got != want {
			t.Errorf("selected %q: got order %q, %v", selected, got, err)
		}
	}
}

// TestMerge verifies that log lines are sorted by time, and that a line without a timestamp follows its predecessor.
func TestMerge(t *testing.T) {
	newLogSource := func(member string, lines ...string) *logSource {
		return &logSource{member: member, reader: bufio.NewReader(strings.NewReader(strings.Join(lines, "\n")))}
	}
	var out strings.Builder
	mergeLogs([]*logSource{
		newLogSource("a", "2026-12-22T20:00:01Z panic", "goroutine 1", "2026-12-22T20:00:04Z again"),
		newLogSource("b"), newLogSource("c", "2026-12-22T20:00:02.5Z hello", ""),
	}, func(l logLine) { l.print(&out) })
	if want := "a  panic\na  goroutine 1\nc  hello\na  again\n"; out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}
