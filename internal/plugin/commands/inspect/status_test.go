package inspect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	_ "github.com/quorate/quorate/test/fixedreleases"
)

// TestStatusOutput verifies the output of the status command for each cluster in testdata/status.txt. Update the file
// with -rewrite, and review the diff.
func TestStatusOutput(t *testing.T) {
	datadriven.RunTest(t, "testdata/status.txt", func(t *testing.T, d *datadriven.TestData) string {
		var summaries []Summary
		for text := range strings.SplitSeq(d.Input, "\n---\n") {
			c := &v1alpha1.EtcdCluster{}
			plugintest.Must(t, yaml.UnmarshalStrict([]byte(text), c))
			fillMessages(c)
			assertIgnoresMessages(t, c)
			s := summarize(c)
			if d.HasArg("sizes") {
				for i := range s.Members {
					s.Members[i].Size, s.Members[i].InUse = 21<<20, 7<<20+1<<19
					s.Members[i].Quota, s.Members[i].Lag, s.Members[i].Node = 2<<30, new(uint64(i/2*3)), "node-"+"abcdefghi"[i:i+1]
				}
			} else {
				s.QueryError = "you may not read the Secret demo-client-tls."
			}
			if d.HasArg("alarm") {
				s.Alarms = []string{"NOSPACE on demo-1"}
			}
			if d.HasArg("namespaces") {
				s.complete(output.TargetFlags{Namespace: s.Namespace})
			}
			summaries = append(summaries, s)
		}
		var out bytes.Buffer
		switch d.Cmd {
		case "one":
			summaries[0].print(&out)
		case "all":
			printClusterTable(&out, summaries, d.HasArg("namespaces"))
		default:
			t.Fatalf("unknown command %q", d.Cmd)
		}
		for line := range strings.Lines(out.String()) {
			if len(line) > output.LineWidth+1 && !strings.Contains(line, "   ") {
				t.Errorf("a line has %d characters: %s", len(line), line)
			}
		}
		return out.String()
	})
}

// fillMessages gives the message of each diagnosis to all conditions with the reason of its condition, unless they have their own.
func fillMessages(c *v1alpha1.EtcdCluster) {
	for _, d := range c.Status.Diagnoses {
		m, own := message.New(d.Cause), meta.FindStatusCondition(c.Status.Conditions, d.Condition)
		for _, a := range d.Advice {
			m = m.Advise(advice.Advice{Text: a.Text, Command: a.Command, Link: a.Link})
		}
		own.Message = m.String()
		for i, other := range c.Status.Conditions {
			if other.Reason == own.Reason && other.Message == "" {
				c.Status.Conditions[i].Message = own.Message
			}
		}
	}
}

// TestStatusExplainsLargeDatabase verifies that a database of mostly history looks like no problem, unless it is one.
func TestStatusExplainsLargeDatabase(t *testing.T) {
	for policy, want := range map[v1alpha1.CompactionPolicy]bool{"": true, v1alpha1.CompactNever: false} {
		c := plugintest.NewCluster("")
		c.Spec.Maintenance.Compaction.Policy = policy
		s := summarize(c)
		s.Reason, s.Members = "Steady", []MemberSummary{{Size: 82, Quota: 100}}
		var out bytes.Buffer
		if s.print(&out); strings.Contains(out.String(), "Quorate compacts") != want {
			t.Errorf("with the policy %q:\n%s", policy, &out)
		}
	}
}

func TestStatusShowsBackupProgress(t *testing.T) {
	newBackup := func(name, cluster string, progress *v1alpha1.Progress) *v1alpha1.EtcdBackup {
		b := &v1alpha1.EtcdBackup{Name: name}
		b.Spec.ClusterName, b.Status.Progress = cluster, progress
		return b
	}
	c, progress := plugintest.NewCluster(""), &v1alpha1.Progress{CopiedBytes: 1 << 30, TotalBytes: 4 << 30, Percent: 25, RemainingSeconds: 90}
	sess := plugintest.NewSession(t, nil, c, newBackup("running", c.Name, progress), newBackup("complete", c.Name, nil), newBackup("foreign", "other", progress))
	_ = showCluster(t.Context(), sess, []string{c.Name}, "", false)
	got := sess.Out.(*bytes.Buffer).String()
	if strings.Count(got, "Backing up") != 1 || !strings.Contains(got, "EtcdBackup running. Copied 1.0 GiB of 4.0 GiB (25%), about 1m30s left.") {
		t.Error(got)
	}
}

// TestFormatQueryError verifies that the status command does not advise running the status command.
func TestFormatQueryError(t *testing.T) {
	c := plugintest.NewCluster("")
	ca, err := pki.NewCA(pki.Plan{Cluster: c.Name}, pki.ClientCA, time.Now())
	plugintest.Must(t, err)
	sess := plugintest.NewSession(t, nil, c, &corev1.Secret{Name: "demo-client-tls", Data: ca})
	_, err = etcdconn.ResolveTarget(t.Context(), sess, c, etcdconn.Login{})
	if got := formatQueryError(err); got != "no member of demo is running." {
		t.Errorf("got %q", got)
	}
}

// TestDocumentedStatus verifies that the examples in the documentation match the real output.
func TestDocumentedStatus(t *testing.T) {
	printed, err := os.ReadFile("testdata/status.txt")
	plugintest.Must(t, err)
	for _, file := range []string{"kubectl-quorate.md", "observe.md"} {
		page, err := os.ReadFile("../../../../docs/" + file)
		plugintest.Must(t, err)
		_, example, _ := strings.Cut(string(page), "```text\n")
		example, _, _ = strings.Cut(example, "```")
		// `make release-prepare` gives the guides the repository of the release.
		example = regexp.MustCompile(`github\.com/[^/]+/[^/]+`).ReplaceAllString(example, "github.com/"+version.Repository)
		if example = strings.Replace(example, "namespace default", "namespace prod", 1); example == "" || !strings.Contains(string(printed), example) {
			t.Errorf("status does not print this:\n%s", example)
		}
	}
}

// assertIgnoresMessages checks that the status command writes nothing, and has the same next step and exit code if
// every cause in the cluster's status is "x".
func assertIgnoresMessages(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	runStatus := func(c *v1alpha1.EtcdCluster) (nextStep string, code int) {
		sess := plugintest.NewSession(t, nil, c)
		writes := plugintest.RecordWrites(sess)
		code = exit.Code(showCluster(t.Context(), sess, []string{c.Name}, output.JSON, false))
		if len(*writes) > 0 {
			t.Errorf("got writes %q, want none", *writes)
		}
		var s Summary
		plugintest.Must(t, json.Unmarshal(sess.Out.(*bytes.Buffer).Bytes(), &s))
		return s.NextStep, code
	}
	masked := c.DeepCopy()
	for i := range masked.Status.Conditions {
		masked.Status.Conditions[i].Message = "x"
	}
	for i := range masked.Status.Diagnoses {
		masked.Status.Diagnoses[i].Cause = "x"
	}
	fillMessages(masked)
	for i := range masked.Status.Members {
		masked.Status.Members[i].Message = "x"
	}
	wantStep, wantCode := runStatus(c.DeepCopy())
	if step, code := runStatus(masked); step != wantStep || code != wantCode {
		t.Errorf("without messages: got %q and exit code %d, want %q and %d", step, code, wantStep, wantCode)
	}
}

func TestVersionOnLine(t *testing.T) {
	for want, s := range map[string]Summary{
		"etcd 3.7":                        {},
		"etcd 3.7.2":                      {Version: "3.7.2"},
		"etcd 3.7.2 (3.7.3 is available)": {Version: "3.7.2", AvailableVersion: "3.7.3"},
		"etcd 3.7.2, changing to 3.7.3":   {Version: "3.7.2", VersionPath: []string{"3.7.3"}},
	} {
		if s.DesiredVersion = "3.7"; s.formatVersion() != want {
			t.Errorf("got %q, want %q", s.formatVersion(), want)
		}
	}
}

// TestStatusIsReadAfterTheQuery verifies that a quorum that is lost during a slow query is reported.
func TestStatusIsReadAfterTheQuery(t *testing.T) {
	stale := plugintest.NewCluster("")
	stale.Namespace, stale.Status.ObservedGeneration = "prod", 1
	stale.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Ready", "True", "Steady", "")}
	c := stale.DeepCopy()
	c.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Ready", "False", "QuorumLost", "Waiting for demo-0.")}
	s, _ := observeCluster(t.Context(), plugintest.NewSession(t, nil, c), stale)
	if s.Ready || s.Reason != "QuorumLost" {
		t.Errorf("got %+v", s)
	}
}

// TestStatusWithoutOperator verifies that a status that nobody updates does not show failed members as healthy.
func TestStatusWithoutOperator(t *testing.T) {
	for readyPods, want := range map[int]struct {
		text string
		code int
	}{
		3: {"is Ready", exit.OK},
		2: {"missing or not ready: demo-2", exit.OK},
		1: {"check that the operator is running", exit.Stalled},
	} {
		c := plugintest.NewCluster("")
		c.Status = v1alpha1.EtcdClusterStatus{ObservedGeneration: 1, Quorum: "3/3", Voters: 3, HealthyVoters: 3}
		c.Generation, c.Status.Conditions = 1, []metav1.Condition{plugintest.NewCondition("Ready", "True", "Steady", "")}
		c.Status.Conditions[0].ObservedGeneration = 1
		objects := []client.Object{c}
		for i := range 3 {
			name := fmt.Sprint("demo-", i)
			c.Status.Members = append(c.Status.Members, v1alpha1.MemberStatus{Name: name, Role: v1alpha1.RoleVoter, Ready: true})
			pod := &corev1.Pod{Namespace: c.Namespace, Name: name, Labels: etcdcluster.MemberLabels(c.Name)}
			if i < readyPods {
				pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
			}
			if i <= readyPods { // With one ready pod, the third is missing.
				objects = append(objects, pod)
			}
		}
		sess := plugintest.NewSession(t, nil, objects...)
		code := exit.Code(showCluster(t.Context(), sess, []string{c.Name}, "", false))
		if printed := strings.Join(strings.Fields(fmt.Sprint(sess.Out)), " "); code != want.code || !strings.Contains(printed, want.text) {
			t.Errorf("with %d ready pods: got exit code %d and this, want %d and %q:\n%s", readyPods, code, want.code, want.text, sess.Out)
		}
	}
}

// TestStatusNamesUnmanagedAuth verifies the hint for a copy whose data has authentication on, while its spec has not.
func TestStatusNamesUnmanagedAuth(t *testing.T) {
	for err, want := range map[error]bool{rpctypes.ErrPermissionDenied: true, rpctypes.ErrTimeout: false} {
		c, out := plugintest.NewCluster(""), &bytes.Buffer{}
		s := summarize(c)
		s.addQueryError(c, err)
		if s.print(out); strings.Contains(out.String(), "spec.auth.mode") != want {
			t.Errorf("after %v:\n%s", err, out)
		}
	}
}
