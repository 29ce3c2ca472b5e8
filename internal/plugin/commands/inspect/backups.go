package inspect

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// BackupSummary is the status of an object that no EtcdCluster reports on: a store, a schedule or backup of an external etcd,
// or a schedule without its cluster.
type BackupSummary struct {
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	// Subject is the URL of a store, external.SECRETNAME, or the name of a missing cluster.
	Subject string `json:"subject,omitempty"`
	// Problem is true if the user must act.
	Problem bool   `json:"problem"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
	// Advice has the user's target flags in its commands.
	Advice []v1alpha1.Advice `json:"advice,omitempty"`

	// requiredAction is set only for a schedule.
	requiredAction requiredAction
}

// newBackupSummary describes an object by a condition, which may be nil. The status bad is a problem.
func newBackupSummary(kind string, o client.Object, subject string, c *metav1.Condition, bad metav1.ConditionStatus, all []v1alpha1.Diagnosis) BackupSummary {
	c = cmp.Or(c, &metav1.Condition{Reason: "NotSeen", Message: "The operator has not reconciled it yet."})
	d := diagnosis.ForDisplay([]metav1.Condition{*c}, all, c.Type)
	return BackupSummary{
		Kind: kind, Name: o.GetName(), Namespace: o.GetNamespace(), Subject: subject, Problem: c.Status == bad, Reason: c.Reason, Message: d.Cause, Advice: d.Advice,
	}
}

func summarizeStore(s *v1alpha1.EtcdBackupStore) BackupSummary {
	conds := s.Status.Conditions
	ready := cmp.Or(meta.FindStatusCondition(conds, v1alpha1.ConditionReady), meta.FindStatusCondition(conds, v1alpha1.ConditionStoreChecked))
	summary := newBackupSummary(v1alpha1.KindEtcdBackupStore, s, s.Spec.URL, ready, metav1.ConditionFalse, s.Status.Diagnoses)
	summary.Problem = summary.Problem && summary.Reason != string(reason.Checking) && summary.Reason != string(reason.NotUsed)
	return summary
}

func summarizeSchedule(s *v1alpha1.EtcdBackupSchedule) BackupSummary {
	c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionHealthy)
	if meta.IsStatusConditionFalse(s.Status.Conditions, v1alpha1.ConditionDrillSucceeded) && (c == nil || c.Status != metav1.ConditionFalse) {
		c = meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionDrillSucceeded)
	}
	summary := newBackupSummary(v1alpha1.KindEtcdBackupSchedule, s, s.Spec.SourceName(), c, metav1.ConditionFalse, s.Status.Diagnoses)
	summary.requiredAction = findRequiredActionOfExternal(s, summary)
	return summary
}

// summarizeStraySchedules returns those of the schedules whose cluster does not exist, so that no cluster reports on them.
func summarizeStraySchedules(schedules ...v1alpha1.EtcdBackupSchedule) (summaries []BackupSummary) {
	for _, s := range schedules {
		if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionScheduled); c != nil && c.Reason == string(reason.ClusterNotFound) {
			summaries = append(summaries, newBackupSummary(v1alpha1.KindEtcdBackupSchedule, &s, s.Spec.SourceName(), c, c.Status, s.Status.Diagnoses))
		}
	}
	return summaries
}

// listStraySchedules returns the stray schedules of the namespace if a cluster has no schedule, because one may have a misspelled name.
func listStraySchedules(ctx context.Context, sess *session.Session, cluster string) []BackupSummary {
	list := &v1alpha1.EtcdBackupScheduleList{}
	_ = sess.List(ctx, list, client.InNamespace(sess.Namespace)) // A user who may not list them still gets the rest of the status.
	if slices.ContainsFunc(list.Items, func(s v1alpha1.EtcdBackupSchedule) bool { return s.Spec.SourceName() == cluster }) {
		return nil
	}

	summaries := summarizeStraySchedules(list.Items...)
	for i, s := range summaries {
		summaries[i].Advice = sess.TargetFlags().AddToAdvice(s.Advice)
	}
	return summaries
}

func summarizeBackup(b *v1alpha1.EtcdBackup) BackupSummary {
	for _, conditionType := range []string{v1alpha1.ConditionFailed, v1alpha1.ConditionStalled} {
		if c := etcdcluster.FindTrueCondition(b.Status.Conditions, conditionType); c != nil {
			return newBackupSummary(v1alpha1.KindEtcdBackup, b, b.Spec.SourceName(), c, metav1.ConditionTrue, b.Status.Diagnoses)
		}
	}
	complete := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	summary := newBackupSummary(v1alpha1.KindEtcdBackup, b, b.Spec.SourceName(), complete, metav1.ConditionFalse, b.Status.Diagnoses)
	summary.Problem = false // It is complete or still runs.
	return summary
}

// listBackupSummaries returns the stores, the schedules of each external etcd, and its newest manual backup unless a scheduled one
// has succeeded since. Problems come first. An empty namespace means all. With an error, it returns the part that it could read.
func listBackupSummaries(ctx context.Context, sess *session.Session, namespace string) (summaries []BackupSummary, err error) {
	newest, lastSuccess := map[string]*v1alpha1.EtcdBackup{}, map[string]time.Time{}
	visit := func(o runtime.Object) error {
		switch o := o.(type) {
		case *v1alpha1.EtcdBackupStore:
			summaries = append(summaries, summarizeStore(o))
		case *v1alpha1.EtcdBackupSchedule:
			if o.Spec.External != nil {
				summaries = append(summaries, summarizeSchedule(o))
			}
			summaries = append(summaries, summarizeStraySchedules(*o)...)
			if key, at := o.Namespace+"/"+o.Spec.SourceName(), o.Status.LastSuccessfulTime; at != nil && at.After(lastSuccess[key]) {
				lastSuccess[key] = at.Time
			}
		case *v1alpha1.EtcdBackup:
			key := o.Namespace + "/" + o.Spec.SourceName()
			if o.Spec.External != nil && (newest[key] == nil || newest[key].CreationTimestamp.Before(&o.CreationTimestamp)) {
				newest[key] = o
			}
		}
		return nil
	}
	in := client.InNamespace(namespace)
	manual, _ := labels.Parse("!" + v1alpha1.LabelSchedule) // The text is constant.
	err = cmp.Or(sess.VisitPages(ctx, &v1alpha1.EtcdBackupStoreList{}, visit, in), sess.VisitPages(ctx, &v1alpha1.EtcdBackupScheduleList{}, visit, in),
		sess.VisitPages(ctx, &v1alpha1.EtcdBackupList{}, visit, in, client.MatchingLabelsSelector{Selector: manual}))
	for key, b := range newest {
		if !lastSuccess[key].After(b.CreationTimestamp.Time) {
			summaries = append(summaries, summarizeBackup(b))
		}
	}
	for i, s := range summaries {
		summaries[i].Advice = sess.TargetFlags().AddToAdvice(s.Advice)
	}
	slices.SortFunc(summaries, func(a, b BackupSummary) int { return slices.Compare(a.sortKey(), b.sortKey()) })
	return summaries, err
}

func (s BackupSummary) sortKey() []string {
	return []string{strconv.FormatBool(!s.Problem), s.Namespace, s.Kind, s.Name}
}

// summarizeStoresOf returns the stores that a cluster or an external etcd uses, including those that do not exist.
func summarizeStoresOf(ctx context.Context, sess *session.Session, source string) (summaries []BackupSummary) {
	inv, err := storejob.LoadInventory(ctx, sess)
	if err != nil {
		return nil // A user who may not list these objects still gets the rest of the status.
	}
	for _, name := range inv.StoresToRead(source) {
		s := BackupSummary{
			Kind: v1alpha1.KindEtcdBackupStore, Name: name, Namespace: inv.Namespace,
			Problem: true, Reason: string(reason.StoreNotFound), Message: "Create it, or correct storeName.",
		}
		if store, err := inv.Store(name); err == nil {
			s = summarizeStore(store)
			s.Advice = sess.TargetFlags().AddToAdvice(s.Advice)
		}
		summaries = append(summaries, s)
	}
	return summaries
}

// showExternal prints the status of the backups of an external etcd.
func showExternal(ctx context.Context, sess *session.Session, out io.Writer, source string, format output.Format) error {
	summaries, err := listBackupSummaries(ctx, sess, sess.Namespace)
	if err != nil {
		return err
	}
	summaries = slices.DeleteFunc(summaries, func(s BackupSummary) bool { return s.Subject != source })
	if summaries = append(summaries, summarizeStoresOf(ctx, sess, source)...); len(summaries) == 0 {
		return fmt.Errorf("%s has no schedule and no backup in the namespace %s. Run `kubectl quorate status -A` to list all", source, sess.Namespace)
	}
	required := joinRequiredActions(false, listRequiredActions(nil, summaries)...)
	if format.IsStructured() {
		return cmp.Or(format.Print(out, summaries), required)
	}
	fmt.Fprintf(out, "%s in namespace %s is an etcd that Quorate only backs up.\n\n", source, sess.Namespace)
	var shown diagnosis.Shown
	for _, s := range summaries {
		s.print(out, &shown)
	}
	return required
}

func (s BackupSummary) asTopic() topic {
	name := s.Name
	if s.Subject != "" {
		name += " (" + s.Subject + ")"
	}
	label := cmp.Or(strings.TrimPrefix(s.Kind, v1alpha1.KindEtcdBackup), "Backup")
	return topic{label, fmt.Sprintf("%s: %s. %s", name, s.Reason, s.Message), s.Advice, s.Problem}
}

// print leaves out the advice that was shown before: a schedule repeats that of its store.
func (s BackupSummary) print(out io.Writer, shown *diagnosis.Shown) {
	t := s.asTopic()
	t.advice = shown.Add(t.advice)
	t.print(out, "Next step")
}

// printBackupTable prints one row for each object, and explains the first problems. A long table omits the healthy objects, so
// that it does not push the clusters off the screen. Problems must come first.
func printBackupTable(out io.Writer, summaries []BackupSummary, showNamespace bool) {
	if len(summaries) == 0 {
		return
	}
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	printRow := newRowPrinter(table, showNamespace)
	fmt.Fprintln(out)
	printRow("NAMESPACE", "NAME", "FOR", "PROBLEM", "REASON")
	for i, s := range summaries {
		if i >= longListRows && !s.Problem {
			fmt.Fprintf(table, "And %d more without a problem.\n", len(summaries)-i)
			break
		}
		printRow(s.Namespace, strings.ToLower(s.Kind)+"/"+s.Name, s.Subject, yesNo(s.Problem), s.Reason)
	}
	_ = table.Flush()
	var shown diagnosis.Shown
	for _, s := range summaries[:min(len(summaries), maxExplained)] {
		if showNamespace {
			s.Name = s.Namespace + "/" + s.Name
		}
		if s.Problem {
			fmt.Fprintln(out)
			s.print(out, &shown)
		}
	}
}
