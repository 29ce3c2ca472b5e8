package explorer

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/history"
)

// resolvePastOrPresent is User.ResolveTarget for an ID that may end with @REVISION. The result has the ID without that suffix, so all
// revisions of a target share its permissions, connection and limits.
func (c *call) resolvePastOrPresent(id string, permission Permission) (ResolvedTarget, error) {
	id, suffix, isPast := strings.Cut(id, "@")
	target, err := c.user.ResolveTarget(c.r.Context(), id, permission)
	if err != nil || !isPast {
		return target, err
	}
	if target.pastRevision, err = strconv.ParseInt(suffix, 10, 64); err != nil || target.pastRevision < 1 {
		return ResolvedTarget{}, Errorf(CodeInvalid, "%q is not a revision.", suffix)
	}
	target.ReadOnly = fmt.Sprintf("These are the keys as of revision %d. They cannot be changed.", target.pastRevision)
	return target, target.CheckPermission(permission)
}

// ChangesLine is one step of a search through the history. Its keys are standard base64.
type ChangesLine struct {
	history.Page
	Error *Error `json:"error,omitempty"`
}

// One request searches until it reaches one of these limits. The page can then ask for more.
const (
	maxHistorySearches    = 2
	maxListedChanges      = 50_000
	historySearchDuration = 5 * time.Second
)

// serveChanges streams the changes under a prefix, from a revision backwards.
func (c *call) serveChanges() error {
	p := c.params()
	prefix, revision := p.decoded("prefix"), cmp.Or(p.number("revision"), c.resolved.pastRevision)
	if p.err != nil {
		return p.err
	}
	release, err := c.limits.acquire("searches of the history", c.resolved.ID, maxHistorySearches)
	if err != nil {
		return err
	}
	defer release()
	c.audit("history", prefix)
	for count, start := 0, time.Now(); count < maxListedChanges && time.Since(start) < historySearchDuration; {
		page, err := c.ListChanges(c.r.Context(), prefix, revision)
		if err != nil {
			return err
		}
		if err := c.sendLine(ChangesLine{Page: page}); err != nil || page.IsComplete() {
			return err
		}
		count, revision = count+len(page.Changes), page.First-1
	}
	return nil
}

// serveWriters asks the members even for a revision from the archive, which has no writers.
func (c *call) serveWriters() error {
	p := c.params()
	key, prefix, revisions := p.decoded("key"), p.decoded("prefix"), p.revisions()
	switch {
	case p.err != nil:
		return p.err
	case len(revisions) > history.MaxWriterRevisions:
		return Errorf(CodeInvalid, "A request for writers can have at most %d revisions.", history.MaxWriterRevisions)
	}
	findWriters := c.connection.FindPrefixWriters
	if key != "" {
		findWriters = c.connection.FindKeyWriters
	}
	c.audit("history", cmp.Or(key, prefix))
	sendJSON(c.w, http.StatusOK, findWriters(c.r.Context(), cmp.Or(key, prefix), revisions))
	return nil
}
