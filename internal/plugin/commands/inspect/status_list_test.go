package inspect

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestStatusOfThousandClusters verifies the order of the table, and that everything after it fits on a screen.
func TestStatusOfThousandClusters(t *testing.T) {
	clusters := make([]v1alpha1.EtcdCluster, 1000)
	for i := range clusters {
		c := &clusters[i]
		c.Namespace, c.Name, c.Status.ObservedGeneration, c.Status.Quorum = fmt.Sprintf("t%03d", i), "demo", 1, "3/3"
		c.Status.HealthyVoters, c.Status.Voters = 3, 3
		quorum, ready := plugintest.NewCondition("QuorumAvailable", "True", "QuorumHealthy", ""), plugintest.NewCondition("Ready", "True", "Steady", "")
		switch {
		case i == 999:
			c.Status.Conditions = []metav1.Condition{plugintest.NewCondition("QuorumAvailable", "False", "QuorumLost", "")}
		case i == 998:
			c.Status.Quorum, c.Status.Conditions = "2/3", []metav1.Condition{quorum}
			c.Status.HealthyVoters, c.Status.Voters = 2, 3
		case i == 997:
			c.Status.Conditions = []metav1.Condition{quorum, ready, plugintest.NewCondition("BackupHealthy", "False", "BackupFailed", "")}
		case i >= 600 && i < 900:
			c.Status.Conditions = []metav1.Condition{quorum, plugintest.NewCondition("Stalled", "True", "AwaitingApproval", "A restart is due.")}
		default:
			c.Status.Conditions = []metav1.Condition{quorum, ready}
		}
	}
	listPage := func(_ context.Context, _ client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
		if _, ok := list.(*v1alpha1.EtcdClusterList); !ok {
			return nil
		}
		o := (&client.ListOptions{}).ApplyOptions(options)
		start, _ := strconv.Atoi(o.Continue)
		end := min(start+int(o.Limit), len(clusters))
		if list.(*v1alpha1.EtcdClusterList).Items = clusters[start:end]; end < len(clusters) {
			list.SetContinue(strconv.Itoa(end))
		}
		return nil
	}
	for onlyProblems, wantRows := range map[bool]int{false: 1000, true: 303} {
		sess := plugintest.NewSession(t, nil)
		sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{List: listPage})
		var text output.Format
		err := showClusters(t.Context(), sess, listOptions{allNamespaces: true, onlyProblems: onlyProblems}, text)
		plugintest.RequireExitCode(t, err, exit.Stalled, "t999/demo has no quorum; t600/demo is stalled", "and 296 more")
		table, rest, _ := strings.Cut(fmt.Sprint(sess.Out), "\n\n")
		rows := strings.Split(table, "\n")[1:]
		if len(rows) != wantRows {
			t.Fatalf("got %d rows, want %d", len(rows), wantRows)
		}
		for i, want := range map[int]string{0: "t999", 1: "t998", 2: "t600", 302: "t997"} {
			if !strings.HasPrefix(rows[i], want) {
				t.Errorf("row %d is not %s: %s", i, want, rows[i])
			}
		}
		if strings.Count(rest, "\n") > 24 || !strings.Contains(rest, "Total 1000: 1 NoQuorum, 1 NoMargin, 300 Stalled, 698 Ready.") {
			t.Errorf("after the table:\n%s", rest)
		}
	}
}
