package catalog

import (
	"fmt"
	"io"
	"path"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// listing is the result of the command.
type listing struct {
	storejob.Catalog
	store *v1alpha1.EtcdBackupStore
	dirs  []string
	// timeline is the ID of the cluster's timeline, or empty.
	timeline string
	// selector begins the sentence about the recovery. It is empty if no cluster is known.
	selector string
}

// item is one backup in the output for scripts.
type item struct {
	backupformat.CatalogEntry
	// Recovery is true if a recovery would take this backup.
	Recovery bool `json:"recovery,omitempty"`
}

// print writes the list to stdout, and remarks to stderr.
func (l listing) print(sess *session.Session, format output.Format, now time.Time) (err error) {
	switch {
	case format.IsStructured():
		items := []item{}
		for _, e := range l.Entries {
			items = append(items, item{e, e.Name == l.Recovery.Backup})
		}
		err = format.Print(sess.Out, items)
	case len(l.Entries) > 0:
		err = l.printTable(sess.Out, format == output.Wide, now)
	case l.dirs[0] == "":
		fmt.Fprintln(sess.ErrOut, "The store has no backups.")
	default:
		fmt.Fprintf(sess.ErrOut, "The store has no backups under %s. Add -A to list all of it.\n", strings.Join(l.dirs, " or "))
	}
	switch r := l.Recovery; {
	case r.Problem != "":
		fmt.Fprintf(sess.ErrOut, "%s would stop: %s.\n", l.selector, strings.TrimSuffix(r.Problem, "."))
	case r.Backup != "":
		fmt.Fprintf(sess.ErrOut, "%s would take %s.\n", l.selector, backupformat.OwnerName(r.Backup))
	case l.selector != "" && len(l.Entries) > 0:
		fmt.Fprintf(sess.ErrOut, "%s would find no backup.\n", l.selector)
	}
	return err
}

// printTable prints one line for each backup. A name that is not unique is printed in full, so that other commands accept it.
func (l listing) printTable(out io.Writer, wide bool, now time.Time) error {
	uses := map[string]int{}
	for _, e := range l.Entries {
		uses[backupformat.OwnerName(e.Name)]++
	}
	yesNo := map[bool]string{true: "yes", false: "no"}
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "CLUSTER\tBACKUP\tTIME\tAGE\tREVISION\tSIZE\tTIMELINE\tENCRYPTED\tSIGNED\tNOTE")
	for _, e := range l.Entries {
		name, timeline, signed, note := backupformat.OwnerName(e.Name), e.Timeline.String(), "-", "-"
		if wide || uses[name] > 1 {
			name = path.Base(e.Name)
		}
		fmt.Fprintf(w, "%s\t%s\t", path.Dir(e.Name), name)
		switch {
		case e.Problem != "":
			fmt.Fprintf(w, "-\t-\t-\t-\t-\t-\t-\tunreadable: %s\n", e.Problem)
			continue
		case e.Name == l.Recovery.Backup:
			note = "recovery"
		case storejob.DescribeMissingProtection(l.store, e) != "":
			note = "unprotected"
		}
		if timeline == l.timeline {
			timeline += " (current)"
		}
		if l.store.Spec.RequiresSignature() { // Without a key, a signature cannot be checked.
			signed = yesNo[e.Signed]
		}
		at := e.CreatedAt.Add(time.Second - 1).UTC().Format(time.RFC3339) // Rounded up, so that it selects this backup in a restore.
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\t%s\t%s\n",
			at, duration.HumanDuration(now.Sub(e.CreatedAt)), e.Revision, output.FormatBytes(e.Size), timeline, yesNo[e.Encrypted], signed, note)
	}
	return w.Flush()
}
