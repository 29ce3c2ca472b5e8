// Package membudget bounds the memory that the connections, requests and responses of clients take in a member.
package membudget

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

// What a caller is charged, in bytes. They are measured with one idle watch on each stream, and rounded up.
const (
	connCost     = 64 << 10
	GRPCCallCost = 40 << 10
	HTTPCallCost = 96 << 10
	WatchCost    = 1 << 10
	headerCost   = 64  // for each value, besides its length
	minFrameCost = 64  // gRPC keeps a buffer for each frame of an incomplete message
	ElementCost  = 256 // for each comparison and operation of a transaction, besides its encoding
	// FreeRequestBytes are included in the cost of a call.
	FreeRequestBytes = 4 << 10

	// StreamWindow is how far a client may send ahead of the message that a handler reads. gRPC would let it grow to 16 MiB.
	StreamWindow = 64 << 10
	// ConnWindow is large enough not to slow a large message.
	ConnWindow = 4 << 20

	// strangerMemory is the limit for the calls of all strangers together. It fits the logins of a large application.
	strangerMemory = 64 << 20
	// Each stranger first uses a small allowance of its own, so that one cannot block the logins of another.
	ownStrangerMemory, ownStrangerConns = 256 << 10, 16
	// largeResponseBytes is the size from which a response needs room among the unread responses of its caller.
	largeResponseBytes = 16 << 10
	maxResponseWait    = 5 * time.Second
	responsePoll       = 10 * time.Millisecond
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
	// ErrShareFull refuses a call or a watch.
	ErrShareFull = status.Error(codes.ResourceExhausted, "etcdserver: the open requests and watches of this user take its whole share of the "+
		"member's memory; close those that are not needed, send fewer at once, or raise the members' memory limit")
	errUnreadResponses = status.Error(codes.ResourceExhausted, "etcdserver: the responses that this user has not read take its whole share of the "+
		"member's memory; read or cancel them, or request fewer keys at once")
)

// Use is what one caller holds on all its connections.
type Use struct {
	conns     atomic.Int64 // a count
	requests  atomic.Int64 // bytes of calls, their messages and watches
	responses atomic.Int64 // bytes that the caller has not read

	// OnRefusal is called for each call, watch or connection that is refused. It must be set.
	OnRefusal func()
}

// share is a caller's use with its limit. The zero value has no limit.
type share struct {
	*Use
	limit     int64
	onRefusal func()
}

// Budget charges each caller of one member. It is safe for concurrent use.
type Budget struct {
	limit     int64
	findUse   func(*authn.Caller) *Use
	strangers sync.Map // *stranger by name
}

// New returns a Budget in which the open requests of each user may take limit bytes. Its connections and its unread responses may
// each take as many. findUse returns the same Use for all strangers.
func New(limit int64, findUse func(*authn.Caller) *Use) *Budget {
	return &Budget{limit: limit, findUse: findUse}
}

// stranger is what one certificate, former user or address uses while it has no user.
type stranger struct {
	memory Use
	rate   pace.Bucket
}

func (b *Budget) findStranger(conn *clientconn.Conn) *stranger {
	name := conn.IP().String()
	if conn.HasCertificate() {
		name = string(conn.Certificate().Signature)
	}
	found, _ := b.strangers.LoadOrStore(cmp.Or(conn.User(), conn.CommonName(), name), &stranger{})
	return found.(*stranger)
}

// StrangerRate returns the rate limiter of the stranger on a connection.
func (b *Budget) StrangerRate(conn *clientconn.Conn) *pace.Bucket { return &b.findStranger(conn).rate }

// ForgetIdleStrangers drops the state of those without a connection or a call.
func (b *Budget) ForgetIdleStrangers() {
	for name, s := range b.strangers.Range {
		if use := &s.(*stranger).memory; use.conns.Load() == 0 && use.requests.Load() == 0 {
			b.strangers.Delete(name)
		}
	}
}

// Charge chooses the share that pays for a call. Root has none. A refused call is charged too, because its refusal can stay unread.
func (b *Budget) Charge(c *Call, method string, headers map[string][]string, cost int64) error {
	if c.Caller.Authenticated && !b.CountConn(&c.Caller) {
		return ErrShareFull
	}
	if c.Caller.IsRoot {
		return nil
	}

	cost += int64(len(c.Caller.Token))
	for name, values := range headers {
		for _, value := range values {
			cost += int64(headerCost + len(name) + len(value))
		}
	}

	percent := int64(newCallPercent)
	if method == etcdrpc.KeepAliveMethod {
		percent = renewalPercent
	}
	c.percent, c.charged, c.peakUnread = max(percent, openCallPercent), cost, FreeRequestBytes
	c.Context, c.cancel = context.WithCancel(c.Context)

	if c.Caller.Authenticated || errors.Is(c.Caller.Refusal, authn.ErrTokenAhead) {
		use := b.findUse(&authn.Caller{Name: c.Caller.Name, Authenticated: true})
		c.messages = share{use, b.limit, use.OnRefusal}
	} else {
		use := b.findUse(&c.Caller)
		c.messages = share{use, min(strangerMemory, b.limit), use.OnRefusal}
		if c.share = (share{&b.findStranger(c.Caller.Conn).memory, ownStrangerMemory, use.OnRefusal}); c.share.charge(cost, percent) {
			return nil
		}
	}

	c.share = c.messages
	total := c.share.requests.Add(cost)
	if total > c.share.limit*maxPercent/100 {
		_ = c.Caller.Conn.Close()
	}
	if total > c.share.limit*percent/100 {
		c.share.onRefusal()
		return ErrShareFull
	}
	return nil
}

// CountConn counts a connection for a caller. It closes it and returns false if that caller has too many.
func (b *Budget) CountConn(c *authn.Caller) bool {
	if !c.Authenticated && c.Conn.CountIn(&b.findStranger(c.Conn).memory.conns, ownStrangerConns) {
		return true
	}

	use := b.findUse(c)
	if c.Conn.CountIn(&use.conns, b.limit/connCost) || c.IsRoot {
		return true
	}
	use.OnRefusal()
	_ = c.Conn.Close()
	return false
}

// charge adds to the caller's requests, unless they would exceed a percentage of its limit.
func (s share) charge(bytes, percent int64) bool {
	if s.requests.Add(bytes) > s.limit*percent/100 {
		s.requests.Add(-bytes)
		return false
	}
	return true
}
