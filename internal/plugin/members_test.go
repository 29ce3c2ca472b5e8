package plugin

import (
	"bufio"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func clusterOf(leader string, members ...v1alpha1.MemberStatus) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{}
	c.Name, c.Status.Leader, c.Status.Members = "demo", leader, members
	return c
}

func voter(name string, ready bool) v1alpha1.MemberStatus {
	return v1alpha1.MemberStatus{Name: name, ID: "id-" + name, Role: v1alpha1.RoleVoter, Ready: ready}
}

// TestReplacementKeepsQuorum: no member is given up without which the others are no quorum.
func TestReplacementKeepsQuorum(t *testing.T) {
	unknown := v1alpha1.MemberStatus{Name: "a", ID: "id-a"}
	for _, test := range []struct {
		name    string
		members []v1alpha1.MemberStatus // the first is replaced
		refusal string
	}{
		{"one of three is away", []v1alpha1.MemberStatus{voter("a", false), voter("b", true), voter("c", true)}, ""},
		{"one of three that serves", []v1alpha1.MemberStatus{voter("a", true), voter("b", true), voter("c", true)}, ""},
		{"two of three are away", []v1alpha1.MemberStatus{voter("a", false), voter("b", false), voter("c", true)}, "only 1 ready"},
		{"two of five are away", []v1alpha1.MemberStatus{voter("a", false), voter("b", false), voter("c", true), voter("d", true), voter("e", true)}, ""},
		{"the only one serves", []v1alpha1.MemberStatus{voter("a", true)}, ""},
		{"the only one is away", []v1alpha1.MemberStatus{voter("a", false)}, "the only member"},
		{"there is no quorum", []v1alpha1.MemberStatus{unknown, unknown, unknown}, "the voters of demo are unknown"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clusterOf("", test.members...)
			_, err := replacement(c, &c.Status.Members[0])
			switch {
			case test.refusal == "" && err != nil:
				t.Errorf("refused: %v", err)
			case test.refusal != "" && (err == nil || !strings.Contains(err.Error(), test.refusal)):
				t.Errorf("it is not refused as %q: %v", test.refusal, err)
			}
		})
	}
}

// TestReplaced: it is done once the member has another ID and serves; a replacement that somebody has taken back ends.
func TestReplaced(t *testing.T) {
	c := clusterOf("", voter("a", false), voter("b", true))
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationReplace, "id-a")
	if done, err := replaced(c, "a", "id-a"); done || err != nil {
		t.Errorf("while it is asked for: %v, %v", done, err)
	}
	wantError(t, otherReplacement(c, "id-b"), exitStalled, "a (id-a)", "one at a time")
	if err := otherReplacement(c, "id-a"); err != nil {
		t.Errorf("to ask for the same again: %v", err)
	}
	c.Annotations[v1alpha1.AnnotationReplace] = "id-b"
	_, err := replaced(c, "a", "id-a")
	wantError(t, err, exitFailed, "a was not replaced", "while this command was waiting")
	c.Status.Members[0].ID = "id-new"
	if _, err := replaced(c, "a", "id-a"); err != nil {
		t.Errorf("it has left, and the annotation is free: %v", err)
	}
	c.Annotations[v1alpha1.AnnotationReplace] = "id-a"
	if err := otherReplacement(c, "id-b"); err != nil {
		t.Errorf("a replacement that is done is in the way: %v", err)
	}
}

// TestAskReplacement: of two who ask at once only the first gets the annotation.
func TestAskReplacement(t *testing.T) {
	c := clusterOf("", voter("a", true), voter("b", true))
	k := fakeKube(t, nil, c)
	must(t, k.askReplacement(t.Context(), c, "id-a"))
	wantError(t, k.askReplacement(t.Context(), c, "id-b"), exitStalled, "a (id-a)") // c is as before
}

// TestPausedMeanwhile: nobody waits for a cluster that somebody has paused.
func TestPausedMeanwhile(t *testing.T) {
	t.Parallel()
	c := clusterOf("")
	c.Spec.Paused = true
	k := fakeKube(t, nil, c)
	err := k.followCluster(t.Context(), waiting{wait: true, timeout: time.Minute}, c, "", func(*v1alpha1.EtcdCluster) (bool, error) { return false, nil })
	wantError(t, err, exitStalled, "spec.paused")
}

// TestRests: who waits for a cluster to rest or wake learns that somebody wants the opposite.
func TestRests(t *testing.T) {
	c := clusterOf("")
	_, err := hibernationDone(c, true)
	wantError(t, err, exitFailed, "spec.hibernated was set back to false")
	c.Spec.Hibernated = true
	_, err = hibernationDone(c, false)
	wantError(t, err, exitFailed, "spec.hibernated was set back to true")
	if done, err := hibernationDone(c, true); done || err != nil {
		t.Errorf("on its way: %v, %v", done, err)
	}
	wantError(t, active(c), exitStalled, "kubectl quorate wake demo")
	c.Spec.Hibernated, c.Spec.Paused = false, true
	wantError(t, active(c), exitStalled, "spec.paused", "kubectl patch etcd demo")
}

// TestLogsFrom: the log of a member of which no line was shown is not followed from its beginning.
func TestLogsFrom(t *testing.T) {
	if o := logsFrom(time.Time{}, 1500*time.Millisecond); o.SinceSeconds == nil || *o.SinceSeconds != 3 {
		t.Errorf("it asks for %+v", o)
	}
	if o := logsFrom(time.Now(), time.Hour); o.SinceTime == nil || o.SinceSeconds != nil {
		t.Errorf("after a line it asks for %+v", o)
	}
}

// TestRestartOrder: the highest ordinal first, the leader last, and only whom the person names.
func TestRestartOrder(t *testing.T) {
	c := clusterOf("demo-1", voter("demo-0", true), voter("demo-1", true), voter("demo-2", true))
	for wanted, want := range map[string]string{"": "demo-2 demo-0 demo-1", "demo-1 demo-0": "demo-0 demo-1"} {
		order, err := restartOrder(c, strings.Fields(wanted))
		if got := strings.Join(order, " "); err != nil || got != want {
			t.Errorf("of %q restart %q, %v", wanted, got, err)
		}
	}
}

// TestMerge: lines come in the order of time; one without a time stays with the line before it.
func TestMerge(t *testing.T) {
	log := func(member string, lines ...string) *logSource {
		return &logSource{member: member, from: bufio.NewReader(strings.NewReader(strings.Join(lines, "\n")))}
	}
	var out strings.Builder
	merge([]*logSource{
		log("a", "2026-12-22T20:00:01Z panic", "goroutine 1", "2026-12-22T20:00:04Z again"),
		log("b"), log("c", "2026-12-22T20:00:02.5Z hello", ""),
	}, func(l logLine) { l.print(&out) })
	if want := "a  panic\na  goroutine 1\nc  hello\na  again\n"; out.String() != want {
		t.Errorf("it prints\n%swant\n%s", &out, want)
	}
}
