package lifecycle

import (
	"io"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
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
	plugintest.Must(t, requestReplacement(t.Context(), sess, c, &c.Status.Members[0]))
	// c is stale: it lacks the first annotation.
	plugintest.RequireExitCode(t, requestReplacement(t.Context(), sess, c, &c.Status.Members[1]), exit.Stalled, "a (id-a)")
}

// TestReplaceAnsweredLate verifies that no replacement is requested if the question no longer describes the cluster.
func TestReplaceAnsweredLate(t *testing.T) {
	type cluster = *v1alpha1.EtcdCluster
	for name, test := range map[string]struct {
		change  func(cluster) // nil recreates the cluster.
		code    int
		message string
	}{
		"only its message changed": {func(c cluster) { c.Status.Members[0].Message = "another" }, exit.OK, ""},
		"recreated":                {nil, exit.Failed, "demo was recreated"},
		"restored":                 {func(c cluster) { c.Status.ClusterID = "c02" }, exit.Failed, "or restored"},
		"recovered":                {func(c cluster) { c.Status.Members[0].Ready = true }, exit.Failed, "a has recovered"},
		"already replaced":         {func(c cluster) { c.Status.Members[0].ID = "id-new" }, exit.Failed, "was replaced"},
		"removed":                  {func(c cluster) { c.Status.Members = c.Status.Members[1:] }, exit.Failed, "was replaced"},
		"another member failed":    {func(c cluster) { c.Status.Members[1].Ready = false }, exit.Stalled, "only 1 ready"},
		"paused":                   {func(c cluster) { c.Spec.Paused = true }, exit.Stalled, "spec.paused"},
	} {
		t.Run(name, func(t *testing.T) {
			c := plugintest.NewCluster("", newVoter("a", false), newVoter("b", true), newVoter("c", true))
			sess := plugintest.NewSession(t, nil, c)
			sess.In = plugintest.LateYes(func() {
				if test.change == nil {
					plugintest.Recreate(t, sess, c)
					return
				}
				changed := c.DeepCopy()
				test.change(changed)
				plugintest.Must(t, sess.Update(t.Context(), changed))
				c.Status.DeepCopyInto(&changed.Status)
				test.change(changed)
				plugintest.Must(t, sess.Status().Update(t.Context(), changed))
			})
			err := replaceMember(t.Context(), sess, c, "a", session.ConfirmOptions{}, session.WaitOptions{})
			plugintest.RequireExitCode(t, err, test.code, strings.Fields(test.message)...)
			stored, err := sess.GetCluster(t.Context(), nil)
			if plugintest.Must(t, err); (len(stored.Annotations) > 0) != (test.code == exit.OK) {
				t.Errorf("the annotations are %v", stored.Annotations)
			}
		})
	}
}

// TestReplaceIsNotDoneByRecreation verifies that a ready member of a new cluster does not count as the replacement.
func TestReplaceIsNotDoneByRecreation(t *testing.T) {
	c := plugintest.NewCluster("", newVoter("a", false), newVoter("b", true), newVoter("c", true))
	c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady", "A message.")}
	sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
		status := &o.(*v1alpha1.EtcdCluster).Status
		c.Status.DeepCopyInto(status)
		status.Members[0].ID, status.Members[0].Ready = "id-new", true
	}, c)
	sess.Out = plugintest.WriterFunc(func(text string) {
		if strings.Contains(text, "A message.") {
			sess.Out = io.Discard
			plugintest.Recreate(t, sess, c)
		}
	})
	err := replaceMember(t.Context(), sess, c, "a", session.ConfirmOptions{Yes: true}, session.WaitOptions{Wait: true})
	plugintest.RequireExitCode(t, err, exit.Failed, "demo was deleted and created again")
}
