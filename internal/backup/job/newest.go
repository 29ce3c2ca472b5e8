package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// ErrStoreEmpty means that the store has answered, and has no manifest, data or segment of the cluster.
var ErrStoreEmpty = errors.New("has no backup of the cluster")

// maxUnusable limits the search for a backup that works, and the length of the message that reports it.
const maxUnusable = 8

// selected is a Selection, and the state that it stands for. base is zero for a file.
type selected struct {
	backupformat.Selection
	base candidate
	plan mergePlan
	// found is zero for a backup that is named.
	found view
}

// withSelected calls use with the selected state. If the newest backup is unusable, it never takes an older one: the error
// names the one that would work.
func (r Reader) withSelected(ctx context.Context, selection backupformat.Selection, use func(selected) (FetchResult, error)) (fetched FetchResult, _ error) {
	s, err := r.resolve(ctx, selection)
	if err != nil {
		return fetched, err
	}
	if err = s.base.problem; err == nil {
		if fetched, err = use(s); s.IsNamed() || !isUnusableBase(err) {
			return fetched, err
		}
	}
	if ReasonOf(err).IsOutage() {
		return FetchResult{}, err
	}
	return FetchResult{}, fmt.Errorf("%w. %s", err, r.describeFallback(ctx, s))
}

// isUnusableBase reports whether an older backup may work where this error occurred.
func isUnusableBase(err error) bool {
	_, isSegment := errors.AsType[*archive.SegmentError](err)
	_, isVerification := errors.AsType[*archiveError](err)
	return ReasonOf(err).IsUnusableBackup() && !isSegment && !isVerification
}

// resolve returns the state that a selection stands for. If that is the newest, its base may have a problem.
func (r Reader) resolve(ctx context.Context, selection backupformat.Selection) (s selected, err error) {
	if s.Selection = selection; s.AllowUnprotected {
		r.Trust = Trust{}
	}
	switch {
	case s.File != "" && (r.Trust.Encrypted || len(r.Trust.SignedBy) > 0):
		return s, backupformat.NotTrusted.Errorf(
			"%s is a plain file, and its EtcdBackupStore requires encryption or a signature. %s", r.Store.URL(s.File), consentAdvice)
	case s.File != "":
		return s, nil
	case s.Name != "" && s.Point == nil:
		s.base.Manifest, err = r.findManifest(ctx, s.Name, s.SHA256)
		return s, err
	case s.Name != "":
		if s.base.Manifest, err = r.findManifest(ctx, s.Name, ""); err == nil {
			s.base, s.plan, err = r.repeatPlan(ctx, s.base, *s.Point)
		}
		return s, err
	}
	if s.found, err = r.listCandidates(ctx, selection); err != nil {
		return s, err
	}
	if s.base, err = s.found.selectBase(selection); err == nil && s.base.problem == nil {
		s.plan, err = r.planMerge(ctx, selection, s.found, s.base)
		s.plan.otherHistory = s.found.findOtherHistory(s.base)
	} else if s.HasMoment() && !s.base.archivedUntil.IsZero() && ReasonOf(s.base.problem) == backupformat.NotTrusted {
		s.base.problem = fmt.Errorf("%w. %s", s.base.problem, archiveConsentAdvice)
	}
	return s, err
}

// filterByMoment returns the backups that are not after the selected time or revision.
func filterByMoment(s backupformat.Selection, backups candidates) candidates {
	return slices.DeleteFunc(slices.Clone(backups), func(c candidate) bool { return endsBefore(s, c.Manifest) })
}

func endsBefore(s backupformat.Selection, m backupformat.Manifest) bool {
	return !s.At.IsZero() && m.CreatedAt.After(s.At) || s.Revision != 0 && m.Revision > s.Revision
}

// describeFallback reads older backups until one is intact, and explains how to select that one.
func (r Reader) describeFallback(ctx context.Context, s selected) string {
	for exclude := []string{path.Base(s.base.Name)}; len(exclude) <= maxUnusable; {
		found := s.found
		found.backups = slices.DeleteFunc(found.backups.without(exclude), func(c candidate) bool { return c.fork != nil || c.isDiverged() })
		err := r.addForks(ctx, s.Selection, &found)
		remaining := filterByMoment(s.Selection, found.backups)
		if err == nil && len(remaining) == 0 {
			return "No other backup can be restored"
		}
		var next candidate
		if err == nil {
			next, err = remaining.selectNewest()
		}
		if err == nil && next.problem == nil {
			if _, err = r.readToEnd(ctx, selected{base: candidate{Manifest: next.storedBackup()}}); err == nil {
				outcome := "and lose all later writes"
				connected, _ := found.segments.Continue(next.Manifest, s.Exclude)
				if len(connected) > 0 {
					outcome = "with its archive, which reaches " + describeMoment(connected.End(), connected.LastRevision())
				}
				return fmt.Sprintf("The newest backup that works is %s. To restore it %s, %s%s", next.describe(), outcome, excludeAdvice(exclude),
					describeUndone(s.base.Timeline, next.TimelineID(), archive.PeriodOf(next.Manifest, connected)))
			}
		}
		if err != nil && !ReasonOf(err).IsUnusableBackup() {
			return fmt.Sprintf("Older backups were not checked (%s). To try them, %s", ReasonOf(err), excludeAdvice(exclude))
		}
		exclude = append(exclude, path.Base(next.Name))
	}
	return fmt.Sprintf("The %d backups before it cannot be restored either. To try older ones, set at or exclude", maxUnusable)
}

func excludeAdvice(entries []string) string {
	return `add exclude: ["` + strings.Join(entries, `", "`) + `"] to spec.bootstrap.restore, or to the EtcdRestore`
}

// maxClockSkew is how far a selected time may be ahead of the Job's clock.
const maxClockSkew = time.Minute

// listCandidates returns the view of the selected cluster, if the selection allows at least one of its backups.
func (r Reader) listCandidates(ctx context.Context, s backupformat.Selection) (view, error) {
	found, err := r.readView(ctx, s.Dir(), s.Exclude)
	if err == nil {
		err = r.addForks(ctx, s, &found)
	}
	allowed, own := filterByMoment(s, found.backups), found
	if err == nil && s.NewCluster != "" && s.NewCluster+"/" != s.Dir() {
		own, err = r.readView(ctx, s.NewCluster+"/", s.Exclude)
		if newest, _ := own.backups.selectNewest(); isStoreError(newest.problem) { // It may be the cluster's newest data.
			err = fmt.Errorf("%w. To give up this cluster's own backup, %s", newest.problem, excludeAdvice([]string{path.Base(newest.Name)}))
		}
	}
	if err == nil && s.NewCluster != "" {
		err = checkNotBypassed(own.backups, allowed)
	}
	if err != nil || len(allowed) > 0 && time.Until(s.At) < maxClockSkew {
		return found, err
	}
	return found, r.explainNoCandidate(ctx, s, found, own)
}

// explainNoCandidate returns the error for a selection that allows no backup. own is the view of the cluster that is bootstrapped.
func (r Reader) explainNoCandidate(ctx context.Context, s backupformat.Selection, found, own view) error {
	switch url := r.Store.URL(s.Dir()); {
	case len(found.backups) > 0 && len(found.segments) == 0:
		return backupformat.NoBackup.Errorf("%w", newNotArchivedError(s, found.periods()))
	case len(found.backups) > 0:
		return newNotArchivedError(s, found.periods())
	case found.manifests > 0:
		return backupformat.NoBackup.Errorf("exclude allows none of the %d backups in %s", found.manifests, url)
	case found.hasData || own.manifests > 0:
		return backupformat.NoBackup.Errorf("%s has no manifest, although the store has data of the cluster. "+
			"Check clusterNamespace and clusterName, bring the manifests back, or move that data away", url)
	}
	if err := cmp.Or(r.checkNoTimelineWithoutBase(ctx, found, candidate{}), r.checkNoTimelineWithoutBase(ctx, own, candidate{})); err != nil {
		return err
	}
	return confirmEmpty(ctx, r.Store, s.Dir())
}

// confirmEmpty returns ErrStoreEmpty if the store also denies having an object that never exists. An empty listing is
// no proof: the S3 SDK takes any response with status 200 for one, such as a maintenance page.
func confirmEmpty(ctx context.Context, st Store, directory string) error {
	switch _, err := st.Stat(ctx, directory+".absent"); {
	case err == nil:
		return backupformat.Unreachable.Errorf("%s answers, but not as a store: check the endpoint, and any proxy before it", st.URL(""))
	case ReasonOf(err) != backupformat.NotFound:
		return err
	}
	return backupformat.NoBackup.Errorf("%s %w. Check the EtcdBackupStore, clusterNamespace and clusterName. "+
		"To let a new cluster start without a backup, set spec.bootstrap.ifNoBackup to StartEmpty", st.URL(directory), ErrStoreEmpty)
}

// checkNotBypassed returns an error if a whole timeline of a new cluster's own backups is not among the allowed ones.
// That happens when at, revision or clusterName is left in a manifest after a restore, and would restore the same old data again.
func checkNotBypassed(own, allowed candidates) error {
	bypassed := slices.DeleteFunc(own.without(allowed.timelines()), func(c candidate) bool { return c.CreatedAt.IsZero() })
	if len(allowed) == 0 || len(bypassed) == 0 {
		return nil
	}
	return backupformat.CompetingTimelines.Errorf("at, revision, clusterName or clusterNamespace bypasses this cluster's own backup %s. "+
		"To continue from that backup, remove these fields. To give it up, %s", bypassed[0].describe(), excludeAdvice(bypassed.timelines()))
}
