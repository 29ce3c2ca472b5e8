package filter

import (
	"sync"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/membudget"
	"github.com/quorate/quorate/internal/member/filter/pace"
	"github.com/quorate/quorate/internal/member/filter/timeshare"
)

const (
	// maxUserLabels exceeds the number of EtcdUsers that a cluster can have.
	maxUserLabels = 600
	maxLabelBytes = 128

	anonymousLabel = "(anonymous)"
	otherLabel     = "(other)"
)

// userLoad holds the metrics and the rate limiters of one user.
type userLoad struct {
	label string

	requests, writtenBytes, readBytes, seconds, leases prometheus.Counter
	watches                                            prometheus.Gauge

	requestRate, writeRate pace.Bucket
	// Each kind of read has its own allowance. Otherwise one large list would stop the user's locks, which need both others.
	listRate, getRate, watchRate pace.Bucket
	// limitedLists admits the lists of a user with a limit on its reads. See maxLimitedLists.
	limitedLists *semaphore.Weighted

	memory membudget.Use
	share  *timeshare.Share
	// These admit one call or watch of the user to the member's queues for the history, so that the users take turns.
	listing, catchingUp *semaphore.Weighted
}

func newUserLoad(label string) *userLoad {
	l := &userLoad{
		label: label, requests: requestsTotal.WithLabelValues(label), writtenBytes: writtenBytesTotal.WithLabelValues(label),
		readBytes: readBytesTotal.WithLabelValues(label), seconds: requestSecondsTotal.WithLabelValues(label),
		leases: grantedLeasesTotal.WithLabelValues(label), watches: openWatches.WithLabelValues(label), limitedLists: semaphore.NewWeighted(maxLimitedLists),
		share: timeshare.NewShare(blockingSecondsTotal.WithLabelValues(label)), listing: semaphore.NewWeighted(1), catchingUp: semaphore.NewWeighted(1),
	}
	l.memory.OnRefusal = func() { l.countRefusal(memoryCheck) }
	return l
}

func (l *userLoad) countRefusal(check string) { refusalsTotal.WithLabelValues(l.label, check).Inc() }

// loadTable holds a userLoad for each user that has sent a request. Names that are no users cannot make it grow without bound.
type loadTable struct {
	mu     sync.RWMutex
	byName map[string]*userLoad
}

func (t *loadTable) find(c *authn.Caller) *userLoad {
	name := c.Name
	if name == "" || c.Refusal != nil {
		name = anonymousLabel
	}
	t.mu.RLock()
	load := t.byName[name]
	t.mu.RUnlock()
	if load != nil {
		return load
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	label := name
	if name != anonymousLabel && (len(t.byName) >= maxUserLabels || len(name) > maxLabelBytes || !utf8.ValidString(name)) {
		if label = otherLabel; !c.Authenticated { // A user still needs its own rate limiters.
			name = otherLabel
		}
	}
	if t.byName == nil {
		t.byName = map[string]*userLoad{}
	}
	if t.byName[name] == nil {
		t.byName[name] = newUserLoad(label)
	}
	return t.byName[name]
}

// retain drops the names that are not users, with their metrics.
func (t *loadTable) retain(isUser func(name string) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for name, load := range t.byName {
		if isUser(name) || name == anonymousLabel {
			continue
		}
		if delete(t.byName, name); load.label == otherLabel {
			continue
		}
		for _, counter := range userCounters {
			counter.DeleteLabelValues(name)
		}
		openWatches.DeleteLabelValues(name)
		for _, c := range checks {
			refusalsTotal.DeleteLabelValues(name, c.name)
		}
	}
}
