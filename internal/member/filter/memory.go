package filter

import (
	"cmp"
	"crypto/x509"
	"errors"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/clientconn"
)

// What a caller is charged, in bytes. They are measured with one idle watch on each stream, and rounded up.
const (
	connCost     = 64 << 10
	grpcCallCost = 40 << 10
	httpCallCost = 96 << 10
	watchCost    = 1 << 10
	headerCost   = 64 // for each value, besides its length
	// freeRequestBytes are included in the cost of a call.
	freeRequestBytes = 4 << 10

	// StreamWindow is how far a client may send ahead of the message that a handler reads. gRPC would let it grow to 16 MiB.
	StreamWindow = 64 << 10
	// ConnWindow is large enough not to slow a large message.
	ConnWindow = 4 << 20

	// strangerMemory is the limit for the calls of a certificate that names no user. It fits the logins of a large application.
	strangerMemory = 64 << 20
	// anonymousCallMemory is the limit for one call with neither a certificate nor a login.
	anonymousCallMemory = 256 << 10
	// largeResponseBytes is the size from which a response needs room among the unread responses of its caller.
	largeResponseBytes = 16 << 10
	maxResponseWait    = 5 * time.Second
	responsePoll       = 10 * time.Millisecond

	memoryCheck = "caller-memory"
)

// The percentages of its limit up to which a caller may do something. A caller at its limit can still finish its calls, and keep its leases.
const (
	newCallPercent  = 100
	openCallPercent = 125
	renewalPercent  = 150
	maxPercent      = 200
)

// CallerMemory returns the limit for each user of a member with this memory limit, in bytes.
func CallerMemory(memoryLimit int64) int64 { return min(max(memoryLimit/4, 128<<20), 1<<30) }

var (
	errCallerMemory = status.Error(codes.ResourceExhausted, "etcdserver: the open requests and watches of this user take its whole share of the "+
		"member's memory; close those that are not needed, send fewer at once, or raise the members' memory limit")
	errUnreadResponses = status.Error(codes.ResourceExhausted, "etcdserver: the responses that this user has not read take its whole share of the "+
		"member's memory; read or cancel them, or request fewer keys at once")
)

// memoryUse is what one caller holds on all its connections.
type memoryUse struct {
	conns     atomic.Int64 // a count
	requests  atomic.Int64 // bytes of calls, their messages and watches
	responses atomic.Int64 // bytes that the caller has not read
}

// memoryShare is a caller's use with its limit. The zero value has no limit.
type memoryShare struct {
	*memoryUse
	limit int64
	load  *userLoad // counts the refusals

	isForOneCall bool
}

// strangerTable holds the use of each connected certificate that names no user, so that one cannot block the logins of another.
type strangerTable struct {
	mu     sync.Mutex
	byName map[string]*memoryUse
}

func (t *strangerTable) find(certificate *x509.Certificate) *memoryUse {
	name := cmp.Or(certificate.Subject.CommonName, string(certificate.Signature))
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byName == nil {
		t.byName = map[string]*memoryUse{}
	}
	if t.byName[name] == nil {
		maps.DeleteFunc(t.byName, func(_ string, use *memoryUse) bool { return use.conns.Load() == 0 })
		t.byName[name] = &memoryUse{}
	}
	return t.byName[name]
}

// findShare returns the share that pays for a request, from its headers alone. It never waits for other members. Root has no limit.
func (f *Filter) findShare(conn *clientconn.Conn, token string) memoryShare {
	if !f.etcd.AuthStore().IsAuthEnabled() {
		return memoryShare{}
	}
	if user := f.findTokenUser(conn, token); user != "" {
		return f.findUserShare(user)
	}
	if conn.IsLimited() { // Package clientconn bounds the number of these calls, but their bytes only until another call logs in.
		return memoryShare{memoryUse: &memoryUse{}, limit: anonymousCallMemory, load: f.loads.find(caller{}), isForOneCall: true}
	}
	for _, name := range [...]string{conn.CommonName(), conn.User()} {
		if name == etcd.Root { // as in resolveCommonName
			return memoryShare{}
		}
		if _, err := f.findAccount(name); err == nil {
			return f.findUserShare(name)
		}
	}
	share := memoryShare{limit: min(strangerMemory, f.callerMemory), load: f.loads.find(caller{})}
	if share.memoryUse = &share.load.memory; conn.HasCertificate() { // Without one, the user was deleted after its login.
		share.memoryUse = f.strangers.find(conn.Certificate())
	}
	return share
}

func (f *Filter) findUserShare(name string) memoryShare {
	if found, _ := f.findAccount(name); found.isRoot {
		return memoryShare{}
	}
	load := f.loads.find(caller{name: name, authenticated: true})
	return memoryShare{memoryUse: &load.memory, limit: f.callerMemory, load: load}
}

// findTokenUser returns "" for an invalid token. It verifies a connection's token once for each auth revision.
func (f *Filter) findTokenUser(conn *clientconn.Conn, token string) string {
	if token == "" {
		return ""
	}
	revision := f.etcd.AuthStore().Revision()
	if last := conn.LastToken.Load(); last != nil && last.Token == token && last.AuthRevision == revision {
		return last.User
	}
	signed := strings.TrimPrefix(token, bearerPrefix)
	user, _, err := f.resolveTokenLocally(signed)
	if errors.Is(err, errTokenAhead) {
		claims, _ := parseToken(signed, *f.tokenKey.Load())
		user = claims.user
	}
	conn.LastToken.Store(&clientconn.Token{Token: token, User: user, AuthRevision: revision})
	return user
}

// AdmitConn counts a connection for the caller that it is known to have. It closes it and returns false if that caller has too many.
func (f *Filter) AdmitConn(conn *clientconn.Conn) bool {
	return f.countConn(conn, f.findShare(conn, ""))
}

func (f *Filter) countConn(conn *clientconn.Conn, share memoryShare) bool {
	if share.memoryUse == nil || share.isForOneCall || conn.CountIn(&share.conns, f.callerMemory/connCost) {
		return true
	}
	share.load.countRefusal(memoryCheck)
	_ = conn.Close()
	return false
}

// charge adds to the caller's requests, unless they would exceed a percentage of its limit.
func (s memoryShare) charge(bytes, percent int64) bool {
	if s.requests.Add(bytes) > s.limit*percent/100 {
		s.requests.Add(-bytes)
		return false
	}
	return true
}
