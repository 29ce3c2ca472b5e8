package catalog

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// listing is the result of the command.
type listing struct {
	storejob.Catalog
	store *v1alpha1.EtcdBackupStore
	dirs  []string
	// deletionTimes has the backups that a schedule of this namespace is going to delete.
	deletionTimes map[backupformat.Name]time.Time
	// timeline is the ID of the cluster's timeline, or empty.
	timeline string
	// selector begins the sentence about the recovery. It is empty if no cluster is known.
	selector string
	// withoutBackup ends that sentence if the cluster's bootstrap reads this store, and finds nothing.
	withoutBackup string
	// retainedPVCs follows that sentence if PVCs keep the bootstrap from reading the store. Otherwise it is empty.
	retainedPVCs string
}

func listDeletionTimes(inv *storejob.Inventory, store *v1alpha1.EtcdBackupStore) map[backupformat.Name]time.Time {
	times := map[backupformat.Name]time.Time{}
	for i := range inv.Backups {
		b := &inv.Backups[i]
		if at := b.Status.DeletionTime; at != nil && b.Spec.WhenExpired == v1alpha1.ExpiryDelete && b.Status.StoreURL == storeref.URL(store) {
			times[storejob.EntryOf(b).Name] = at.Time
		}
	}
	return times
}

// item is one backup in the output for scripts.
type item struct {
	backupformat.CatalogEntry
	// Recovery is true if a recovery would take this backup.
	Recovery bool `json:"recovery,omitempty"`
	// RecoveryPoint is the state up to which that recovery would add the archive.
	RecoveryPoint *backupformat.Point `json:"recoveryPoint,omitempty"`
}

// print writes the list to stdout, and remarks to stderr.
func (l listing) print(sess *session.Session, format output.Format, now time.Time) (err error) {
	switch {
	case format.IsStructured():
		items := []item{}
		for _, e := range l.Entries {
			next := item{CatalogEntry: e}
			if e.Name == l.Recovery.Backup {
				next.Recovery, next.RecoveryPoint = true, l.Recovery.Point
			}
			items = append(items, next)
		}
		err = format.Print(sess.Out, items)
	case len(l.Entries) > 0:
		err = errors.Join(l.printTable(sess.Out, format == output.Wide, now), l.printPeriods(sess.Out))
		l.printHistories(sess.Out)
	case l.dirs[0] == "":
		fmt.Fprintf(sess.ErrOut, "EtcdBackupStore %s has no backups.\n", l.store.Name)
	default:
		fmt.Fprintf(sess.ErrOut, "EtcdBackupStore %s has no backups under %s. Add -A to list all of it.\n", l.store.Name, strings.Join(l.dirs, " or "))
	}
	switch r := l.Recovery; {
	case r.Problem != "":
		fmt.Fprintf(sess.ErrOut, "%s would stop: %s.\n", l.selector, strings.TrimSuffix(r.Problem, "."))
	case r.File != "":
		fmt.Fprintf(sess.ErrOut, "%s would take the file %q.\n", l.selector, r.File)
	case r.Point != nil:
		fmt.Fprintf(sess.ErrOut, "%s would take %s, and the archive up to %s (%s ago, revision %d).\n", l.selector, r.Backup.Owner(),
			backupformat.FormatMoment(r.Point.Time), duration.HumanDuration(max(0, now.Sub(r.Point.Time))), r.Point.Revision)
	case r.Backup != "":
		fmt.Fprintf(sess.ErrOut, "%s would take %s.\n", l.selector, r.Backup.Owner())
	case l.withoutBackup != "":
		fmt.Fprintln(sess.ErrOut, l.selector, l.withoutBackup)
	case l.selector != "" && len(l.Entries) > 0:
		fmt.Fprintf(sess.ErrOut, "%s would find no backup.\n", l.selector)
	}
	if l.retainedPVCs != "" {
		fmt.Fprintln(sess.ErrOut, l.retainedPVCs)
	}
	return err
}

// printTable prints one line for each backup. A name that is not unique is printed in full, so that other commands accept it.
func (l listing) printTable(out io.Writer, wide bool, now time.Time) error {
	uses := map[string]int{}
	for _, e := range l.Entries {
		uses[e.Name.Owner()]++
	}
	yesNo := map[bool]string{true: "yes", false: "no"}
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "CLUSTER\tBACKUP\tTIME\tAGE\tREVISION\tSIZE\tTIMELINE\tENCRYPTED\tSIGNED\tNOTE")
	for _, e := range l.Entries {
		name, timeline, signed := e.Name.Owner(), l.formatTimeline(e), "-"
		if wide || uses[name] > 1 {
			name = e.Name.Base()
		}
		fmt.Fprintf(w, "%s\t%s\t", e.Name.ClusterPath(), name)
		if e.Problem != "" {
			fmt.Fprintf(w, "-\t-\t-\t-\t-\t-\t-\tunreadable: %s\n", e.Problem)
			continue
		}
		if l.store.Spec.RequiresSignature() && !e.SignatureUnchecked { // Without a key, a signature cannot be checked.
			signed = yesNo[e.Signed]
		}
		at := e.CreatedAt.Add(time.Second - 1).UTC().Format(time.RFC3339) // Rounded up, so that it selects this backup in a restore.
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\t%s\t%s\n",
			at, duration.HumanDuration(now.Sub(e.CreatedAt)), e.Revision, units.FormatBytes(e.Size), timeline, yesNo[e.Encrypted], signed, l.formatNotes(e))
	}
	return w.Flush()
}

func (l listing) formatNotes(e backupformat.CatalogEntry) string {
	var notes []string
	switch {
	case e.Name == l.Recovery.Backup:
		notes = append(notes, "recovery")
	case storejob.DescribeMissingProtection(l.store, e) != "":
		notes = append(notes, "unprotected")
	}
	if e.DivergedFrom != nil {
		notes = append(notes, "other history")
	}
	if at, ok := l.deletionTimes[e.Name]; ok {
		notes = append(notes, "expired, deleted at "+at.UTC().Format(time.RFC3339))
	}
	if e.Exempt {
		notes = append(notes, "exempt")
	}
	if e.WithoutQuorum {
		notes = append(notes, "without quorum")
	}
	return cmp.Or(strings.Join(notes, ", "), "-")
}

// printPeriods prints one line for each period of the archive, if there are any. Its times are rounded inward, so that --at accepts them.
func (l listing) printPeriods(out io.Writer) error {
	bases := slices.DeleteFunc(slices.Clone(l.Entries), func(e backupformat.CatalogEntry) bool { return e.Period == nil })
	if f := l.Recovery.Fork; f != nil {
		bases = slices.Insert(bases, 0, backupformat.CatalogEntry{Name: l.Recovery.Backup, Timeline: f.Timeline, Period: &f.Period})
		defer fmt.Fprintf(out, "Timeline %s began with a restore to revision %d, and has no backup yet. The later changes of earlier timelines were undone.\n",
			f.Timeline, f.Revision)
	}
	if len(bases) == 0 {
		return nil
	}
	fmt.Fprintln(out, "\nThe archive can restore these periods, with --at or --revision:")
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "CLUSTER\tTIMELINE\tFROM\tTO\tREVISIONS")
	for _, e := range bases {
		p := e.Period
		from, to := p.From.Add(time.Second-1).Truncate(time.Second), p.To.Truncate(time.Second)
		if from.After(to) {
			from, to = p.From, p.To
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d-%d\n",
			e.Name.ClusterPath(), l.formatTimeline(e), backupformat.FormatMoment(from), backupformat.FormatMoment(to), p.FirstRevision, p.LastRevision)
	}
	return w.Flush()
}

// printHistories prints the command for each history of the timelines that have two.
func (l listing) printHistories(out io.Writer) {
	printed := map[etcd.ClusterID]bool{}
	for _, e := range l.Entries {
		end, dir := e.DivergedFrom, e.Name.ClusterPath()
		if end == nil || printed[e.Timeline] {
			continue
		}
		printed[e.Timeline] = true
		command := fmt.Sprintf("kubectl quorate -n %s restore %s --store %s --from %s", l.store.Namespace, path.Base(dir), l.store.Name, dir)
		toArchive := command + " --at " + backupformat.FormatMoment(end.Time)
		if !slices.ContainsFunc(l.Entries, func(b backupformat.CatalogEntry) bool {
			return b.Timeline == e.Timeline && b.Period != nil && b.Period.LastRevision == end.Revision
		}) {
			toArchive = "It has no backup to start from."
		}
		fmt.Fprintf(out, "\nTimeline %s has two histories, as after a volume was reverted. A restore of one loses the writes that only the other has.\n"+
			"The archive, until revision %d:\n  %s\nThe backup %s, at revision %d:\n  %s --backup %s\n",
			e.Timeline, end.Revision, toArchive, e.Name.Owner(), e.Revision, command, e.Name.Base())
	}
}

func (l listing) formatTimeline(e backupformat.CatalogEntry) string {
	if e.Timeline.String() == l.timeline {
		return l.timeline + " (current)"
	}
	return e.Timeline.String()
}
