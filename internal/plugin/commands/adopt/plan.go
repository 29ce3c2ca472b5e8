package adopt

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"text/tabwriter"
	"time"
	_ "time/tzdata" // Retention counts days in the time zone of the schedule, and Windows has no database of zones.

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/backup/schedulename"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// plan is the adoption of backups by one schedule.
type plan struct {
	inv *storejob.Inventory
	// cluster has only a name for an external etcd.
	cluster          *v1alpha1.EtcdCluster
	schedule         *v1alpha1.EtcdBackupSchedule
	store            *v1alpha1.EtcdBackupStore
	allowUnprotected bool

	adopted []backupformat.CatalogEntry
	skipped []skip
	// verdicts covers the adopted backups and those that the schedule already has. A backup that retention keeps in this set is
	// kept in every subset, so an interrupted adoption deletes no other backup.
	verdicts []retention.Verdict
}

// skip is a backup that is not adopted.
type skip struct{ name, cause string }

const causeAfterFork = "made after the fork"

// decide divides the listed backups that have the schedule's names, and evaluates retention. It reads and writes nothing.
func (p *plan) decide(entries []backupformat.CatalogEntry, now time.Time) error {
	zone, err := time.LoadLocation(p.schedule.Spec.TimeZone)
	if err != nil {
		return fmt.Errorf("spec.timeZone of EtcdBackupSchedule %s: %w", p.schedule.Name, err)
	}
	series := backupformat.Series(path.Join(p.cluster.Namespace, p.cluster.Name, schedulename.Prefix(p.schedule.Name)))
	counted := p.listCounted()
	for _, e := range entries {
		name := e.Name.Owner()
		b := p.inv.Backup(name)
		if !series.Has(e.Name) || b != nil && (e.Name.OwnerUID() == string(b.UID) || isAdopted(b) && p.standsFor(b, e)) {
			continue
		}
		if cause := cmp.Or(p.checkTrusted(e), p.checkOrigin(e, entries, b != nil), p.checkName(e, b)); cause != "" {
			p.skipped = append(p.skipped, skip{name, cause})
			continue
		}
		p.adopted = append(p.adopted, e)
		counted = append(counted, retention.Backup{ // The operator reads the time from a status, which has whole seconds.
			Name: name, Created: e.CreatedAt.Truncate(time.Second), State: retention.Complete,
			Verified: retention.Verification(e.Verification), Cluster: e.Timeline.String(), Lineage: p.lineageOf(e.Timeline.String()),
			Period: p.objectFor(name).Annotations[v1alpha1.AnnotationArchivePeriod],
		})
	}
	p.verdicts = retention.Evaluate(counted, retention.PolicyOf(p.schedule.Spec.Retention, p.schedule.EffectiveArchive(), zone), now)
	return nil
}

// listCounted returns the complete backups to which the schedule's retention already applies.
func (p *plan) listCounted() (counted []retention.Backup) {
	for _, b := range p.inv.Backups {
		own, other := p.cluster.Status.Timeline, b.Status.Timeline
		switch {
		case b.Labels[v1alpha1.LabelSchedule] != p.schedule.Name, b.Spec.SourceName() != p.cluster.Name:
		case !isAdopted(&b) && (b.Status.ScheduleName != p.schedule.Name || backupformat.Name(b.Status.Location).OwnerUID() != string(b.UID)):
		case !storejob.IsComplete(&b), storejob.IsDeleting(&b), meta.IsStatusConditionFalse(b.Status.Conditions, v1alpha1.ConditionAvailable):
		case own != nil && other != nil && own.Lineage != other.Lineage && !slices.Contains(own.Replaced, other.ID):
		default:
			counted = append(counted, retention.Backup{
				Name: b.Name, Created: storejob.EntryOf(&b).CreatedAt, State: retention.Complete,
				Verified: retention.Verification(b.Status.Verified), Cluster: b.Status.ClusterID, Lineage: p.lineageOf(b.Status.ClusterID),
				Period: b.Annotations[v1alpha1.AnnotationArchivePeriod],
			})
		}
	}
	return counted
}

// lineageOf returns retention.Backup.Lineage for a cluster ID. Of an EtcdCluster, only one lineage is counted.
func (p *plan) lineageOf(clusterID string) string {
	if p.schedule.Spec.External == nil {
		return ""
	}
	return clusterID
}

// checkTrusted refuses a backup that is exempt, or that may be forged, because that would displace real ones.
func (p *plan) checkTrusted(e backupformat.CatalogEntry) string {
	if e.Problem != "" {
		return "unreadable: " + string(e.Problem)
	}
	if e.Exempt {
		return "the store exempts it from retention"
	}
	if missing := storejob.DescribeMissingProtection(p.store, e); missing != "" && !p.allowUnprotected {
		return missing + "; if it is yours, add --allow-unprotected"
	}
	return ""
}

// checkOrigin refuses a backup that is not part of the cluster's past.
func (p *plan) checkOrigin(e backupformat.CatalogEntry, entries []backupformat.CatalogEntry, hasObject bool) string {
	switch t, id := p.cluster.Status.Timeline, e.Timeline.String(); {
	case t == nil && e.CreatedAt.After(p.schedule.CreationTimestamp.Time): // An external etcd has no timelines.
		return "newer than this schedule"
	case t == nil, id == t.ID && hasObject:
	case !slices.Contains(t.Ancestors, id) && !slices.Contains(t.Replaced, id):
		return "timeline " + id + " is not an ancestor"
	case timeline.MinRevision(e.CreatedAt, 0) > findSuccessorRevision(t, id, entries):
		return causeAfterFork
	}
	return ""
}

// findSuccessorRevision returns the lowest known revision of the timelines between an ancestor and t. It dates the fork, because the
// first revision of a timeline is derived from the time at which it began.
func findSuccessorRevision(t *v1alpha1.Timeline, ancestor string, entries []backupformat.CatalogEntry) int64 {
	generation := slices.Index(t.Ancestors, ancestor)
	if generation <= 0 {
		return t.FirstRevision
	}
	lowest := t.ForkRevision
	for _, e := range entries {
		if slices.Contains(t.Ancestors[:generation], e.Timeline.String()) {
			lowest = min(lowest, e.Revision)
		}
	}
	return lowest
}

// checkName refuses a backup for which no suitable EtcdBackup can exist. b is the object that has its name, or nil.
func (p *plan) checkName(e backupformat.CatalogEntry, b *v1alpha1.EtcdBackup) string {
	switch {
	case p.adopts(e.Name.Owner()), b != nil && !p.standsFor(b, e):
		return "the EtcdBackup of this name stands for another backup"
	case b == nil:
	case storejob.IsDeleting(b):
		return "its EtcdBackup asks for deletion; delete that object first"
	case meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed):
		return "its EtcdBackup has failed; delete that object first"
	case b.Labels[v1alpha1.LabelSchedule] != p.schedule.Name:
		return "its EtcdBackup lacks the schedule's label"
	}
	return ""
}

func (p *plan) adopts(name string) bool {
	return slices.ContainsFunc(p.adopted, func(e backupformat.CatalogEntry) bool { return e.Name.Owner() == name })
}

// standsFor reports whether an EtcdBackup has inherited the listed backup, and not a replica in another store.
func (p *plan) standsFor(b *v1alpha1.EtcdBackup, e backupformat.CatalogEntry) bool {
	inStore := b.Status.StoreURL == storeref.URL(p.store) || b.Status.StoreURL == "" && storeref.OfBackup(b, p.cluster) == p.store.Name
	return inStore && b.Spec.SourceName() == p.cluster.Name && b.Annotations[v1alpha1.AnnotationStoredAs] == storedAs(e)
}

func storedAs(e backupformat.CatalogEntry) string {
	return backupformat.Reference{Name: e.Name, SHA256: e.SHA256}.String()
}

func isAdopted(b *v1alpha1.EtcdBackup) bool {
	return b.Annotations[v1alpha1.AnnotationAdopted] == string(b.UID)
}

// print writes one line for each backup that is adopted, deleted or skipped, and returns the number of deletions.
func (p *plan) print(out io.Writer) (deleted int) {
	if len(p.adopted)+len(p.skipped) == 0 {
		return 0
	}
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "EtcdBackupSchedule %s, EtcdBackupStore %s:\nBACKUP\tADOPT\tRETENTION\tREASON\n", p.schedule.Name, p.store.Name)
	for _, v := range p.verdicts {
		adopt, outcome := "yes", "keep"
		if v.Delete {
			deleted++
			if outcome = "DELETE"; p.objectFor(v.Backup.Name).Spec.WhenExpired != v1alpha1.ExpiryDelete {
				outcome = "DELETE (the data stays)"
			}
		}
		if !p.adopts(v.Backup.Name) {
			if adopt = "-"; !v.Delete {
				continue
			}
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", v.Backup.Name, adopt, outcome, v.Reason)
	}
	for _, s := range p.skipped {
		fmt.Fprintf(w, "%s\tno\t-\t%s\n", s.name, s.cause)
	}
	_ = w.Flush()
	if slices.ContainsFunc(p.skipped, func(s skip) bool { return s.cause == causeAfterFork }) {
		fmt.Fprintln(out, "Warning: the original was backed up after the fork. If it still runs, it needs its earlier backups too.")
	}
	fmt.Fprintln(out)
	return deleted
}
