//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/test/pty"
	"github.com/quorate/quorate/test/tier"
)

// TestPrintedCommandsCure causes common faults on the README's cluster, runs the commands that the status prints, and checks the
// cure and the data. A fault fails if one of its messages offers a changing command that none of its incidents runs.
func TestPrintedCommandsCure(t *testing.T) {
	tier.Declare(t, 2306*tier.Seconds, tier.Kubelets, tier.S3Server)
	t.Parallel()
	for fault, plays := range map[string]incidents{
		"full":          {"expandable": (*incident).fullDatabase, "fixed": (*incident).fullDatabaseOnFixedVolumes},
		"nearlyfull":    {"keys": (*incident).nearlyFullDatabase},
		"volume":        {"full": (*incident).fullVolume},
		"memory":        {"keys": (*incident).outOfMemory},
		"unschedulable": {"selector": (*incident).wrongNodeSelector, "requests": (*incident).excessiveRequests},
		"quorum":        {"volumes": (*incident).lostVolumes},
		"image":         {"version": (*incident).missingImage},
		"credentials":   {"s3": (*incident).wrongCredentials},
		"keys":          {"recreated": (*incident).recreatedKeys},
		"moved":         {"copy": (*incident).declareCopy, "store": (*incident).movedStore, "endpoint": (*incident).movedEndpoint},
		"diverged":      {"archived": (*incident).restoreEachHistory, "present": (*incident).keepPresentHistory, "gone": (*incident).bootstrapEachHistory},
		"restore":       {"class": (*incident).restoreWithoutClass, "backup": (*incident).restoreWithoutBackup},
		"inherited":     {"backup": (*incident).inheritedBackup},
		"ca":            {"alone": (*incident).lostCA, "all": (*incident).lostSecrets},
	} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			plays.run(t, (*testing.T).Parallel)
		})
	}
}

// TestPrintedCommandsCureNodes is TestPrintedCommandsCure for the faults of nodes, which need exclusive use of the Kubernetes.
func TestPrintedCommandsCureNodes(t *testing.T) {
	tier.Declare(t, 240*tier.Seconds, tier.Kubelets)
	for fault, plays := range map[string]incidents{
		"unschedulable": {"taint": (*incident).closedNode},
		"node":          {"lost": (*incident).lostNode},
		"quorum":        {"nodes": (*incident).lostNodes},
	} {
		t.Run(fault, func(t *testing.T) { plays.run(t, func(*testing.T) {}) })
	}
}

// incidents are the ways in which one fault is played. Each has its own cluster.
type incidents map[string]func(*incident)

func (all incidents) run(t *testing.T, begin func(*testing.T)) {
	var mu sync.Mutex
	offered, covered, finished := map[string]string{}, []string{}, 0
	t.Cleanup(func() {
		for name, text := range offered {
			if finished == len(all) && !slices.Contains(covered, name) { // Otherwise an incident has failed, or -run has left it out.
				t.Errorf("no incident follows %s of the message: %s", name, text)
			}
		}
	})
	for name, play := range all {
		t.Run(name, func(t *testing.T) {
			begin(t)
			i := &incident{site: &site{cluster: &cluster{newNamespace(t), "demo"}}, dir: t.TempDir(), offered: map[string]string{}}
			play(i)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(offered, i.offered)
			covered = append(covered, i.covered...)
			finished++
		})
	}
}

// incident is an emergency whose commands come from the status.
type incident struct {
	*site
	dir string
	// latest is the last message that was read. offered has the message of each advice with a changing command, by its name.
	latest  message.Message
	offered map[string]string
	// covered names the advice that has run, or that does not apply.
	covered []string
}

// createDemo creates the README's cluster, and does not wait for it.
func (i *incident) createDemo(options ...clusterOption) {
	i.t.Helper()
	o := fromYAML[v1alpha1.EtcdCluster](i.t, "%s", i.loadDocPage("README.md").findBlock("kind: EtcdCluster"))
	for _, option := range options {
		option(o)
	}
	i.create(o)
}

// startDemo creates the README's cluster, and returns the keys that every cure must keep.
func (i *incident) startDemo(options ...clusterOption) *keySet {
	i.t.Helper()
	i.createDemo(options...)
	i.waitForReady()
	return i.writeKeys("before", 10)
}

// readOnlyPattern matches the commands that only show something.
var readOnlyPattern = regexp.MustCompile(`^kubectl (quorate )?-n \S+ (describe|events|get|logs|backups|status) [^&|]*$`)

// readStatus returns the message and the reason of an object's condition, and logs each new message.
func (i *incident) readStatus(kind, name, conditionType string) (message.Message, string) {
	i.t.Helper()
	o := &unstructured.Unstructured{}
	o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	i.read(name, o)
	var typed struct {
		Status struct {
			Conditions []metav1.Condition   `json:"conditions"`
			Diagnoses  []v1alpha1.Diagnosis `json:"diagnoses"`
		} `json:"status"`
	}
	must(i.t, runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &typed))
	condition := meta.FindStatusCondition(typed.Status.Conditions, conditionType)
	if condition == nil || condition.ObservedGeneration < o.GetGeneration() {
		return message.Message{}, "Outdated"
	}
	m := diagnosis.Read(typed.Status.Conditions, typed.Status.Diagnoses, conditionType)
	if m.String() != i.latest.String() {
		i.t.Logf("%s %s has %s=%s, %s: %s", kind, name, conditionType, condition.Status, condition.Reason, m)
	}
	i.latest = m
	return m, condition.Reason
}

// waitForAdviceIn waits until a condition offers an advice, and returns its message. It calls each provoke between two reads.
func (i *incident) waitForAdviceIn(kind, name, conditionType string, want advice.Advice, provoke ...func()) message.Message {
	i.t.Helper()
	eventually(i.t, 2*longTimeout, name+" offers "+want.Name, func(context.Context) error {
		if m, _ := i.readStatus(kind, name, conditionType); slices.ContainsFunc(m.Advice, func(a advice.Advice) bool { return a.Name == want.Name }) {
			return nil
		}
		for _, f := range provoke {
			f()
		}
		return errors.New(i.latest.String())
	})
	for _, a := range i.latest.Advice {
		switch {
		case a.Command == "", a.Name == advice.ShowUsage.Name: // It reads a large database slowly, to spare the cluster.
		case readOnlyPattern.MatchString(a.Command):
			i.runPrinted(a.Command + " >/dev/null " + mayNeedAction)
		default:
			i.offered[a.Name] = i.latest.String()
		}
	}
	return i.latest
}

// waitForAdvice is waitForAdviceIn for the cluster's condition Ready.
func (i *incident) waitForAdvice(want advice.Advice, provoke ...func()) message.Message {
	i.t.Helper()
	return i.waitForAdviceIn(v1alpha1.KindEtcdCluster, i.name, v1alpha1.ConditionReady, want, provoke...)
}

// waitForFirstAdvice also checks that no other advice comes first.
func (i *incident) waitForFirstAdvice(want advice.Advice, provoke ...func()) message.Message {
	i.t.Helper()
	m := i.waitForAdvice(want, provoke...)
	if m.Advice[0].Name != want.Name {
		i.t.Errorf("%s is not the first advice of: %s", want.Name, m)
	}
	return m
}

// ruleOut excuses advice whose text begins with a condition that this fault does not meet.
func (i *incident) ruleOut(a advice.Advice) { i.covered = append(i.covered, a.Name) }

// run runs a command of the latest message.
func (i *incident) run(command string) {
	i.t.Helper()
	for _, a := range i.latest.Advice {
		pattern := regexp.MustCompile(`\b[A-Z][A-Z_]+\b`).ReplaceAllString(regexp.QuoteMeta(a.Command), ".+")
		if a.Command != "" && regexp.MustCompile(pattern).MatchString(command) {
			i.covered = append(i.covered, a.Name)
		}
	}
	i.runPrinted(command)
}

// runPrinted runs a command of a status on a terminal, and confirms its question. The shell has another default namespace.
func (ns *namespace) runPrinted(command string) string {
	ns.t.Helper()
	terminal, userEnd := pty.Open(ns.t)
	_, err := io.WriteString(userEnd, "y\n")
	must(ns.t, err)
	shell := (&namespace{ns.t, metav1.NamespaceDefault}).loadDocPage("README.md")
	return shell.runIn(ns.t.TempDir(), fmt.Sprintf("exec <%s\n%s", terminal.Name(), command))
}

// waitForReason waits until a condition has a reason, and returns that.
func (i *incident) waitForReason(kind, name, conditionType string, want reason.Reason) reason.Reason {
	i.t.Helper()
	eventually(i.t, 2*longTimeout, name+" says "+string(want), func(context.Context) error {
		if m, got := i.readStatus(kind, name, conditionType); got != string(want) {
			return fmt.Errorf("it says %s: %s", got, m)
		}
		return nil
	})
	return want
}

// waitForCure waits until the cluster is steady, has the keys, and accepts writes. It returns the reason of Ready.
func (i *incident) waitForCure(kept ...*keySet) reason.Reason {
	i.t.Helper()
	i.waitForReason(v1alpha1.KindEtcdCluster, i.name, v1alpha1.ConditionReady, reason.Steady)
	i.waitForReady()
	for _, keys := range append(kept, i.writeKeys("cured", 3)) {
		keys.verify()
	}
	return reason.Steady
}

// fill returns a function that writes some more live keys, up to a total size. It ignores errors, because the writes are meant to cause a fault.
func (i *incident) fill(mebibytes int) func() {
	client, n := i.client(), 0
	return func() {
		for end := min(n+16, mebibytes); n < end; n++ {
			ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
			_, err := client.Put(ctx, fmt.Sprint("filled/", n), strings.Repeat("v", 1<<20))
			if cancel(); err != nil {
				return
			}
		}
	}
}
