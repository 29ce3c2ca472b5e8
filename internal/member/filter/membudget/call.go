package membudget

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

// Call is one gRPC call or HTTP request with the memory that it holds, from its headers until its response is sent. It is also its context.
type Call struct {
	context.Context
	Caller authn.Caller // as of the headers
	// Refusal is an error from the time of the headers, which the handler must return.
	Refusal error

	cancel context.CancelFunc
	// messages pays for those beyond FreeRequestBytes. It differs from share only if that is the small allowance of a stranger.
	share, messages share
	percent         int64       // up to which its messages are received
	refused         atomic.Bool // because its messages have exceeded the share

	// IsJSON is true if the JSON gateway encodes the response.
	IsJSON bool
	// response is set once a large one is built.
	response atomic.Pointer[Reservation]

	mu             sync.Mutex
	ended          bool
	charged, grown int64 // in share and in messages
	// unread are the received bytes that the handler has not taken. Their peak is charged, because buffers do not shrink.
	unread, peakUnread int64
	// unsent are the bytes of responses that are still to be sent. The last one stays in memory as a whole until then.
	unsent, lastResponse, chargedResponses int64
}

type callKey struct{}

// FindCall returns the Call in a context, or nil.
func FindCall(ctx context.Context) *Call {
	c, _ := ctx.Value(callKey{}).(*Call)
	return c
}

// WithCall returns a context that has the Call of another request, on whose behalf it acts.
func WithCall(ctx context.Context, c *Call) context.Context {
	return context.WithValue(ctx, callKey{}, c)
}

// CallOf is FindCall for a context that must have one.
func CallOf(ctx context.Context) *Call { return ctx.Value(callKey{}).(*Call) }

// IsLimited is false for root. Then Hold, Consume and CountRefusal must not be called.
func (c *Call) IsLimited() bool { return c.share.Use != nil }

// IsRefused reports whether the messages of the call have exceeded its caller's share.
func (c *Call) IsRefused() bool { return c.refused.Load() }

// CountRefusal calls Use.OnRefusal.
func (c *Call) CountRefusal() { c.share.onRefusal() }

// Value implements context.Context.
func (c *Call) Value(key any) any {
	if key == (callKey{}) {
		return c
	}
	return c.Context.Value(key)
}

// Err names the cause of a refusal, because gRPC passes it to a client whose message it was still reading.
func (c *Call) Err() error {
	err := c.Context.Err()
	if err != nil && c.refused.Load() {
		return ErrShareFull
	}
	return err
}

// Received cancels the call if its caller has no room for the bytes. It returns false if they keep coming.
func (c *Call) Received(bytes int) bool {
	if !c.IsLimited() {
		return true
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.unread += max(int64(bytes), minFrameCost)
	growth := c.unread - c.peakUnread
	if growth <= 0 || c.ended {
		return true
	}
	c.peakUnread, c.grown = c.unread, c.grown+growth
	total := c.messages.requests.Add(growth)
	if total > c.messages.limit*c.percent/100 && !c.refused.Swap(true) {
		c.share.onRefusal()
		c.cancel()
	}
	return total <= c.messages.limit*maxPercent/100
}

// Consume records that the handler has taken a message. Its size on the wire may be larger, but at most a window follows it.
func (c *Call) Consume(bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unread = min(max(0, c.unread-max(bytes, minFrameCost)), StreamWindow)
}

// Hold charges bytes until Release or End. It returns false if the caller has no room for them.
func (c *Call) Hold(bytes int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended || !c.share.charge(bytes, newCallPercent) {
		return false
	}
	c.charged += bytes
	return true
}

// Release undoes Hold.
func (c *Call) Release(bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.ended && c.IsLimited() {
		c.charged -= bytes
		c.share.requests.Add(-bytes)
	}
}

// ChargeDecoded charges what a message will take beyond its bytes on the wire. It returns false if the caller has no room for that.
func (c *Call) ChargeDecoded(bytes int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if growth := bytes - c.peakUnread; growth > 0 && !c.ended && c.IsLimited() {
		if !c.messages.charge(growth, c.percent) {
			return false
		}
		c.peakUnread, c.grown = bytes, c.grown+growth
	}
	return true
}

// queue charges a response until it is sent. gRPC holds at most a window before the last one, so the bytes that compression saves do not add up.
func (c *Call) queue(bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsent, c.lastResponse = min(c.unsent, StreamWindow+c.lastResponse)+bytes, bytes
	c.chargeResponsesLocked()
}

// Sent implements clientconn.Call.
func (c *Call) Sent(bytes int) {
	if r := c.response.Load(); r != nil {
		r.noteMovement()
	}
	if !c.IsLimited() {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsent = max(0, c.unsent-int64(bytes))
	c.chargeResponsesLocked()
}

// chargeResponsesLocked charges at most a quarter of the limit, so that one very large list does not delay the other calls.
func (c *Call) chargeResponsesLocked() {
	var bytes int64
	if c.unsent > 0 && !c.ended {
		bytes = min(max(c.unsent, c.lastResponse), c.share.limit/4)
	}
	c.share.responses.Add(bytes - c.chargedResponses)
	c.chargedResponses = bytes
}

// End frees all that the call is charged for.
func (c *Call) End() {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.response.Swap(nil).Release()
	if c.ended = true; !c.IsLimited() {
		return
	}

	c.share.requests.Add(-c.charged)
	c.messages.requests.Add(-c.grown)
	c.charged, c.grown = 0, 0
	c.chargeResponsesLocked()
}

// attach makes End release the memory of the response.
func (c *Call) attach(r *Reservation) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.ended {
		r.Release()
	} else {
		c.response.Swap(r).Release()
	}
}

func (c *Call) hasRoomForResponse() bool { return c.share.responses.Load() < c.share.limit }

// AwaitRoom refuses a call whose message exceeded its caller's share, and delays one while the caller does not read its responses.
func (c *Call) AwaitRoom(ctx context.Context, method string) error {
	switch {
	case !c.IsLimited():
		return nil
	case c.IsRefused():
		return ErrShareFull
	case c.hasRoomForResponse() || method == etcdrpc.KeepAliveMethod || method == etcdrpc.WatchMethod || method == etcdrpc.LoginMethod:
		return nil
	}

	for end := time.Now().Add(pace.WaitBudget(ctx, maxResponseWait)); !c.hasRoomForResponse(); {
		if time.Now().After(end) {
			return errUnreadResponses
		}
		if err := pace.Sleep(ctx, responsePoll); err != nil {
			return err
		}
	}
	return nil
}

// ChargeResponse charges the response to a unary call. Reads that ran in parallel have all passed AwaitRoom, so it returns an error
// in place of the response to one if they exceed the limit by far.
func (c *Call) ChargeResponse(response any, isRead bool) error {
	if !c.IsLimited() {
		return nil
	}

	size := etcdrpc.EncodedSize(response)
	isFarOverLimit := c.share.responses.Load() > c.share.limit*maxPercent/100
	if size >= largeResponseBytes && isRead && isFarOverLimit {
		c.CountRefusal()
		return errUnreadResponses
	}
	c.queue(size)
	return nil
}

// ChargeMessage waits for room before gRPC encodes a large message of a stream. Until then, watches that keep up share one copy of an event.
func (c *Call) ChargeMessage(ctx context.Context, message any) error {
	if !c.IsLimited() {
		return nil
	}

	size := etcdrpc.EncodedSize(message)
	for size >= largeResponseBytes && !c.hasRoomForResponse() {
		if err := pace.Sleep(ctx, 10*responsePoll); err != nil {
			return err
		}
	}
	c.queue(size)
	return nil
}
