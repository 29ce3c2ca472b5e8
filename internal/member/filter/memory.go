package filter

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/clientconn"
)

// What a caller is charged, in bytes. They are measured with one idle watch on each stream, and rounded up.
const (
	connCost     = 64 << 10
	grpcCallCost = 40 << 10
	httpCallCost = 96 << 10
	watchCost    = 1 << 10
	headerCost   = 64  // for each value, besides its length
	minFrameCost = 64  // gRPC keeps a buffer for each frame of an incomplete message
	elementCost  = 256 // for each comparison and operation of a transaction, besides its encoding
	// freeRequestBytes are included in the cost of a call.
	freeRequestBytes = 4 << 10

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
}

// stranger is what one certificate, former user or address uses while it has no user.
type stranger struct {
	memory memoryUse
	rate   bucket
}

func (f *Filter) findStranger(conn *clientconn.Conn) *stranger {
	name := conn.IP().String()
	if conn.HasCertificate() {
		name = string(conn.Certificate().Signature)
	}
	found, _ := f.strangers.LoadOrStore(cmp.Or(conn.User(), conn.CommonName(), name), &stranger{})
	return found.(*stranger)
}

func (f *Filter) forgetIdleStrangers() {
	for name, s := range f.strangers.Range {
		if use := &s.(*stranger).memory; use.conns.Load() == 0 && use.requests.Load() == 0 {
			f.strangers.Delete(name)
		}
	}
}

// chargeCall chooses the share that pays for a call. Root has none. A refused call is charged too, because its refusal can stay unread.
func (f *Filter) chargeCall(c *call, method string, headers map[string][]string, cost int64) error {
	if c.caller.authenticated && !f.countConn(&c.caller) {
		return errCallerMemory
	}
	if c.caller.isRoot {
		return nil
	}
	cost += int64(len(c.caller.token))
	for name, values := range headers {
		for _, value := range values {
			cost += int64(headerCost + len(name) + len(value))
		}
	}
	percent := int64(newCallPercent)
	if method == keepAliveMethod {
		percent = renewalPercent
	}
	c.percent, c.charged, c.peakUnread = max(percent, openCallPercent), cost, freeRequestBytes
	c.Context, c.cancel = context.WithCancel(c.Context)
	if c.caller.authenticated || errors.Is(c.caller.refusal, errTokenAhead) {
		load := f.loads.find(&caller{name: c.caller.name, authenticated: true})
		c.messages = memoryShare{&load.memory, f.callerMemory, load}
	} else {
		load := f.loads.find(&c.caller)
		c.messages = memoryShare{&load.memory, min(strangerMemory, f.callerMemory), load}
		if c.share = (memoryShare{&f.findStranger(c.caller.conn).memory, ownStrangerMemory, load}); c.share.charge(cost, percent) {
			return nil
		}
	}
	c.share = c.messages
	total := c.share.requests.Add(cost)
	if total > c.share.limit*maxPercent/100 {
		_ = c.caller.conn.Close()
	}
	if total > c.share.limit*percent/100 {
		c.share.load.countRefusal(memoryCheck)
		return errCallerMemory
	}
	return nil
}

// AdmitConn counts a new connection for the user of its certificate. It closes it and returns false if that caller has too many.
// Package clientconn bounds the connections without a certificate until they log in.
func (f *Filter) AdmitConn(conn *clientconn.Conn) bool {
	c := f.findCaller(identity{conn: conn, commonName: conn.CommonName(), hasCertificate: conn.HasCertificate()})
	return !c.state.Enabled || !c.hasCertificate || f.countConn(&c)
}

func (f *Filter) countConn(c *caller) bool {
	if !c.authenticated && c.conn.CountIn(&f.findStranger(c.conn).memory.conns, ownStrangerConns) {
		return true
	}
	load := f.loads.find(c)
	if c.conn.CountIn(&load.memory.conns, f.callerMemory/connCost) || c.isRoot {
		return true
	}
	load.countRefusal(memoryCheck)
	_ = c.conn.Close()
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
