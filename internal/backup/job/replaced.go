package job

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/advice"
)

// checkNotReplaced returns an error if a later timeline has replaced the selected state, where the choice among the backups of one
// directory cannot show that. A moment or a name is the user's own choice, except in a bootstrap: it stays in the manifest.
func (r Reader) checkNotReplaced(ctx context.Context, s selected) error {
	isNewest, isOwn := !s.IsNamed() && !s.HasMoment(), s.NewCluster+"/" == s.Dir()
	own := s.found
	if s.NewCluster != "" && (!isNewest || !isOwn) {
		var err error
		if own, err = r.readOwnView(ctx, s.Selection, s.found); err == nil {
			err = r.checkNotBypassed(ctx, s, own)
		}
		if err != nil {
			return err
		}
	}

	switch {
	case s.base.Timeline.ID == 0, s.VerifyArchive, own.stored == nil:
		return nil
	case isNewest:
		return r.checkNotMoved(ctx, s, s.found)
	case isOwn:
		return r.checkNotMoved(ctx, s, own)
	}
	return nil
}

// readOwnView returns the view of the cluster that is bootstrapped. found is that of the selected cluster, and zero for a named backup.
func (r Reader) readOwnView(ctx context.Context, s backupformat.Selection, found view) (view, error) {
	if s.NewCluster == "" || !s.IsNamed() && s.NewCluster+"/" == s.Dir() {
		return found, nil
	}

	own, err := r.readView(ctx, s.NewCluster+"/", s.Exclude)
	if s.IsNamed() && store.IsRefusal(err) { // The credentials may allow only the named object.
		return view{}, nil
	}
	if newest, _ := own.backups.selectNewest(); isStoreError(newest.problem) { // It may be the cluster's newest data.
		err = offerExclude(newest.problem, "gives up this cluster's own backup", newest.Name.Base())
	}
	return own, err
}

// checkNotBypassed returns an error if a new cluster has a timeline of its own that the selected state does not continue. That
// happens if a field is left in the manifest after a restore, and would restore the same old data again.
func (r Reader) checkNotBypassed(ctx context.Context, s selected, own view) error {
	if own.stored == nil {
		return nil
	}
	if !s.IsNamed() {
		r.Trust = Trust{} // The cluster's own backups may only have other keys than those that it has now.
	}
	spans, err := r.readSpans(ctx, own.stored)
	if err != nil {
		return err
	}

	chosen := s.base.span()
	if i := slices.IndexFunc(s.found.backups, func(c candidate) bool { return c.problem == nil && c.TimelineID() == chosen.ID }); i >= 0 {
		chosen = s.found.backups[i].span()
	}
	past := chosen.withPast(slices.Concat(spans, s.found.backups.spans()))
	bypassed := slices.DeleteFunc(slices.Clone(spans), func(o span) bool {
		isOlder := o.lastSeen.Before(s.base.CreatedAt) && !o.Supersedes(chosen.ID)
		isLeftover := isOlder && (s.Name != "" || o.backedUp == 0)
		return o.ID == chosen.ID || slices.Contains(s.Exclude, o.ID.String()) || isLeftover || o.isContinuedIn(past)
	})
	if len(bypassed) == 0 {
		return nil
	}

	slices.SortFunc(bypassed, func(a, b span) int { return b.lastSeen.Compare(a.lastSeen) })
	return r.explainBypassed(ctx, s, own, chosen, bypassed)
}

// explainBypassed returns the error that offers the cluster's own newest state and the selected one, that with more data first.
// bypassed has the last seen timeline first.
func (r Reader) explainBypassed(ctx context.Context, s selected, own view, chosen span, bypassed []span) error {
	newest := bypassed[0]
	err := backupformat.CompetingTimelines.Errorf("%s bypasses this cluster's own timeline %s, which reaches %s",
		describeSelectors(s.Selection), newest.ID, describeMoment(newest.lastSeen, newest.lastRevision()))
	if hasTimeline(bypassed, r.running) {
		return backupformat.Advise(err, advice.SelectOwnNewest)
	}

	var ids []string
	for _, o := range bypassed {
		ids = append(ids, o.ID.String())
	}
	outcome := "gives up its writes, and restores " + cmp.Or(s.File, s.base.describe())

	// ownHasAll is true if the cluster's own timeline has taken the place of the selected state.
	ownHasAll, ownHasMore := newest.Supersedes(chosen.ID) && (s.IsNamed() || s.HasMoment() || chosen.isContinuedIn(bypassed)), true
	if s.File != "" {
		file, err := r.Store.Stat(ctx, s.File)
		if outage := onlyOutage(ctx, err); outage != nil {
			return outage
		}
		ownHasAll = err != nil || file.ModTime.Before(newest.lastSeen)
	} else {
		ownHasMore = slices.Concat(own.backups, s.found.backups, candidates{s.base}).compareData(newest, chosen) <= 0
	}

	switch {
	case len(own.backups) == 0:
		return offerExclude(backupformat.Advise(fmt.Errorf("%w, and has no backup", err), advice.BackUpTimeline), outcome, ids...)
	case ownHasAll:
		return offerExclude(backupformat.Advise(err, advice.SelectOwnNewest), outcome, ids...)
	case ownHasMore:
		return offerExclude(backupformat.Advise(err, advice.SelectOwnInstead), outcome, ids...)
	}
	return backupformat.Advise(offerExclude(err, outcome, ids...), advice.SelectOwnInstead)
}

// describeSelectors returns the fields of spec.bootstrap.restore that select other data than the cluster's own newest.
func describeSelectors(s backupformat.Selection) string {
	namespace, cluster, _ := strings.Cut(s.NewCluster, "/")
	var fields []string
	for field, isSet := range map[string]bool{
		"file": s.File != "", "storedName": s.Name != "", "at": !s.At.IsZero(), "revision": s.Revision != 0,
		"clusterNamespace": s.Namespace != namespace, "clusterName": s.Cluster != cluster,
	} {
		if isSet {
			fields = append(fields, field)
		}
	}
	slices.Sort(fields)
	return strings.Join(fields, " with ")
}

// checkNotMoved returns an error if the selected timeline goes on under another name. It never follows by itself: the cluster may
// still run there, and both would accept writes.
func (r Reader) checkNotMoved(ctx context.Context, s selected, found view) error {
	if s.base.Timeline.ID == r.running && found.backups.wasWrittenBefore(s.base) { // Spares a search of the store after each backup.
		return nil
	}
	successors, err := r.findSuccessors(ctx, found.stored, s.base.Timeline.ID, s.Exclude, time.Time{})
	successors = slices.DeleteFunc(successors, func(later backupformat.Successor) bool { return later.Dir() == found.stored.dir })
	if len(successors) == 0 {
		return err
	}

	var ids []string
	for _, later := range successors {
		ids = append(ids, later.Timeline.String())
	}
	movedTo := path.Clean(successors[0].Dir())
	err = backupformat.CompetingTimelines.Errorf("%s has moved to %s, whose timeline %s was last seen at %s",
		path.Clean(found.stored.dir), movedTo, successors[0].Timeline, backupformat.FormatMoment(successors[0].LastSeen))
	err = backupformat.WithChoice(err, backupformat.Choice{MovedTo: movedTo})
	err = backupformat.Advise(err, advice.UseMovedCluster.If(s.NewCluster != ""), advice.SelectMovedCluster)
	return offerExclude(err, "restores the data from before the move, and loses all later writes", ids...)
}

// wasWrittenBefore reports whether a backup has a higher revision than the one before it. A cluster that has moved takes no writes.
func (cs candidates) wasWrittenBefore(newest candidate) bool {
	i := slices.IndexFunc(cs, func(c candidate) bool {
		return c.problem == nil && c.Timeline.ID == newest.Timeline.ID && c.CreatedAt.Before(newest.CreatedAt)
	})
	return i >= 0 && cs[i].Revision < newest.Revision
}
