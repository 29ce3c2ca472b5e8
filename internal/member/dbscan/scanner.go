package dbscan

import (
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver"
	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/volume"
)

// Scanner reads the database of one started etcd. It is safe for concurrent use.
type Scanner struct {
	etcd      *etcdserver.EtcdServer
	hasJoined func() bool

	hashing     hashState
	hashes      hashHistory
	readAhead   readAhead
	usage       usageMonitor
	historySlot *semaphore.Weighted // admits one search of the history at a time, in order; the filter lets one of each user wait
}

// New returns a scanner with the hashes that are stored on the volume. hasJoined reports whether the member serves clients and
// is in its own member list.
func New(server *etcdserver.EtcdServer, layout volume.Layout, hasJoined func() bool) *Scanner {
	s := &Scanner{etcd: server, hasJoined: hasJoined, historySlot: semaphore.NewWeighted(1)}
	s.hashes.load(layout, etcd.ClusterID(server.Cluster().ID()), etcd.MemberID(etcdline.MemberID(server)), server.Logger())
	return s
}

// Start measures the usage and reads ahead of compactions, in the background. repeat must call f at the interval until etcd stops.
func (s *Scanner) Start(repeat func(interval time.Duration, f func())) {
	go repeat(usageInterval, s.measureUsage)
	go repeat(prefetchInterval, (&compactionPrefetcher{scanner: s}).prefetchIfCold)
}

// Close waits for the reads in progress, and makes later ones fail. It must be called before etcd is closed.
func (s *Scanner) Close() {
	s.hashes.close() // first, so that an interrupted comparison is not stored as finished
	s.hashing.close()
}
