package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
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
	if err = blameBackup(s.base.problem, s.base.Name); err == nil {
		fetched, err = use(s)
		if r.replaceDeletedBase(ctx, &s, s.base.Name, s.plan.point(), err) {
			fetched, err = use(s)
		}
		if s.IsNamed() || !isUnusableBase(err) {
			return fetched, err
		}
	}
	if ReasonOf(err).IsOutage() {
		return FetchResult{}, err
	}
	return FetchResult{}, r.offerFallback(ctx, s, err)
}

// isUnusableBase reports whether an older backup may work where this error occurred.
func isUnusableBase(err error) bool {
	_, isSegment := errors.AsType[*archive.SegmentError](err)
	_, isVerification := errors.AsType[*archiveError](err)
	return ReasonOf(err).IsUnusableBackup() && !isSegment && !isVerification
}

// resolve returns the state that a selection stands for. If that is the newest, its base may have a problem. Every restore, dry run
// and check of a recovery selects here.
func (r Reader) resolve(ctx context.Context, selection backupformat.Selection) (s selected, err error) {
	if selection.AllowUnprotected {
		r.Trust = Trust{}
	}
	if selection.IsNamed() {
		if s, err = r.resolveNamed(ctx, selection); err == nil {
			err = r.checkNotReplaced(ctx, s)
		}
		return s, err
	}

	s.Selection = selection
	if s.found, err = r.listCandidates(ctx, selection); err != nil {
		return s, err
	}
	if s.base, err = s.found.selectBase(selection); err != nil || s.base.problem != nil {
		if s.HasMoment() && !s.base.archivedUntil.IsZero() && ReasonOf(s.base.problem) == backupformat.NotTrusted {
			s.base.problem = backupformat.Advise(s.base.problem, advice.UseKeylessStore)
		}
		return s, err
	}
	if err = r.checkNotReplaced(ctx, s); err != nil {
		return s, err
	}

	s.plan, err = r.planMerge(ctx, selection, s.found, s.base)
	s.plan.otherHistory = s.found.findOtherHistory(s.base)
	return s, err
}

func (r Reader) resolveNamed(ctx context.Context, selection backupformat.Selection) (s selected, err error) {
	switch s.Selection = selection; {
	case s.File != "" && (r.Trust.Encrypted || len(r.Trust.SignedBy) > 0):
		err = backupformat.Advise(backupformat.NotTrusted.Errorf(
			"%s is a plain file, and its EtcdBackupStore requires encryption or a signature", r.Store.URL(s.File)), advice.AllowUnprotected)
	case s.File != "":
	case s.Point == nil:
		s.base.Manifest, err = r.findManifest(ctx, s.Name, s.SHA256)
	default:
		if s.base.Manifest, err = r.findManifest(ctx, s.Name, ""); err == nil {
			s.base, s.plan, err = r.repeatPlan(ctx, s.base, *s.Point)
		} else if r.replaceDeletedBase(ctx, &s, s.Name, s.Point, err) {
			err = nil
		}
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

// offerFallback reads older backups until one is intact, and adds to the cause which exclusion selects that one.
func (r Reader) offerFallback(ctx context.Context, s selected, cause error) error {
	r.keepPath = ""
	for exclude := []string{s.base.Name.Base()}; len(exclude) <= maxUnusable; {
		found := s.found
		found.backups = slices.DeleteFunc(found.backups.without(exclude), func(c candidate) bool { return c.fork != nil || c.isDiverged() })
		found.givenUp = found.givenUp.without(exclude)
		err := r.addForks(ctx, s.Selection, &found)
		remaining := filterByMoment(s.Selection, found.backups)
		if err == nil && len(remaining) == 0 {
			return fmt.Errorf("%w. No other backup can be restored", cause)
		}
		var next candidate
		if err == nil {
			next, err = remaining.selectNewest()
		}
		if err == nil && next.problem == nil {
			if _, err = r.readToEnd(ctx, selected{base: candidate{Manifest: next.storedBackup()}}); err == nil {
				outcome := "restores it, and loses all later writes"
				connected, _ := found.segments.Continue(next.Manifest, s.Exclude)
				if len(connected) > 0 {
					outcome = "restores it with its archive, which reaches " + describeMoment(connected.End(), connected.LastRevision())
				}
				return offerExclude(fmt.Errorf("%w. The newest backup that works is %s", cause, next.describe()),
					outcome+describeUndone(s.base.Timeline, next.TimelineID(), archive.PeriodOf(next.Manifest, connected)), exclude...)
			}
		}
		if err != nil && !ReasonOf(err).IsUnusableBackup() {
			return offerExclude(fmt.Errorf("%w. Older backups were not checked (%s)", cause, ReasonOf(err)), "tries them", exclude...)
		}
		exclude = append(exclude, next.Name.Base())
	}
	return backupformat.Advise(fmt.Errorf("%w. The %d backups before it cannot be restored either, and older ones were not checked", cause, maxUnusable),
		advice.ChooseArchivedMoment)
}

// maxClockSkew is how far a selected time may be ahead of the Job's clock.
const maxClockSkew = time.Minute

// listCandidates returns the view of the selected cluster, if the selection allows at least one of its backups.
func (r Reader) listCandidates(ctx context.Context, s backupformat.Selection) (view, error) {
	found, err := r.readView(ctx, s.Dir(), s.Exclude)
	if err == nil {
		err = r.addForks(ctx, s, &found)
	}
	if err != nil || len(filterByMoment(s, found.backups)) > 0 && time.Until(s.At) < maxClockSkew {
		return found, err
	}

	own, err := r.readOwnView(ctx, s, found)
	if err != nil {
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
		return backupformat.Advise(backupformat.NoBackup.Errorf("%s has no manifest, although the store has data of the cluster", url),
			advice.ListBackups, advice.AuditStore)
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
		return backupformat.Unreachable.Errorf("%s answers, but not as a store", st.URL(""))
	case ReasonOf(err) != backupformat.NotFound:
		return err
	}

	empty := backupformat.NoBackup.Errorf("%s %w", st.URL(directory), ErrStoreEmpty)
	if directories, err := st.ListDirectories(ctx, ""); err == nil && !slices.ContainsFunc(directories, namespaceDirPattern.MatchString) {
		return backupformat.Advise(fmt.Errorf("%w, and the store has none of any other", empty), advice.CorrectStoreURL)
	}
	return backupformat.Advise(empty, advice.ListBackups, advice.CorrectStoreURL)
}
