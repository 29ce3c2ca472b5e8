package filter

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// call is one gRPC call or HTTP request with the memory that it holds, from its headers until its response is sent. It is also its context.
type call struct {
	context.Context
	caller caller // as of the headers
	cancel context.CancelFunc
	// messages pays for those beyond freeRequestBytes. It differs from share only if that is the small allowance of a stranger.
	share, messages memoryShare
	percent         int64       // up to which its messages are received
	refusal         error       // of screen, if the checks must return it
	refused         atomic.Bool // because its messages have exceeded the share

	mu             sync.Mutex
	ended          bool
	charged, grown int64 // in share and in messages
	// unread are the received bytes that the handler has not taken. Their peak is charged, because buffers do not shrink.
	unread, peakUnread int64
	// unsent are the bytes of responses that are still to be sent. The last one stays in memory as a whole until then.
	unsent, lastResponse, chargedResponses int64
}

type callKey struct{}

// callOf needs the context of a request that has passed screen.
func callOf(ctx context.Context) *call { return ctx.Value(callKey{}).(*call) }

// isLimited is false for root. Then only chargeDecoded, release and End may be called.
func (c *call) isLimited() bool { return c.share.memoryUse != nil }

func (c *call) Value(key any) any {
	if key == (callKey{}) {
		return c
	}
	return c.Context.Value(key)
}

// Err names the cause of a refusal, because gRPC passes it to a client whose message it was still reading.
func (c *call) Err() error {
	err := c.Context.Err()
	if err != nil && c.refused.Load() {
		return errCallerMemory
	}
	return err
}

// Received cancels the call if its caller has no room for the bytes. It returns false if they keep coming.
func (c *call) Received(bytes int) bool {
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
		c.share.load.countRefusal(memoryCheck)
		c.cancel()
	}
	return total <= c.messages.limit*maxPercent/100
}

// consume records that the handler has taken a message. Its size on the wire may be larger, but at most a window follows it.
func (c *call) consume(bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unread = min(max(0, c.unread-max(bytes, minFrameCost)), StreamWindow)
}

// hold charges bytes until release or End. It returns false if the caller has no room for them.
func (c *call) hold(bytes int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended || !c.share.charge(bytes, newCallPercent) {
		return false
	}
	c.charged += bytes
	return true
}

func (c *call) release(bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.ended && c.isLimited() {
		c.charged -= bytes
		c.share.requests.Add(-bytes)
	}
}

// chargeDecoded charges what a message will take beyond its bytes on the wire. It returns false if the caller has no room for that.
func (c *call) chargeDecoded(bytes int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if growth := bytes - c.peakUnread; growth > 0 && !c.ended && c.isLimited() {
		if !c.messages.charge(growth, c.percent) {
			return false
		}
		c.peakUnread, c.grown = bytes, c.grown+growth
	}
	return true
}

// queue charges a response until it is sent. gRPC holds at most a window before the last one, so the bytes that compression saves do not add up.
func (c *call) queue(bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsent, c.lastResponse = min(c.unsent, StreamWindow+c.lastResponse)+bytes, bytes
	c.chargeResponsesLocked()
}

func (c *call) Sent(bytes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsent = max(0, c.unsent-int64(bytes))
	c.chargeResponsesLocked()
}

// chargeResponsesLocked charges at most a quarter of the limit, so that one very large list does not delay the other calls.
func (c *call) chargeResponsesLocked() {
	var bytes int64
	if c.unsent > 0 && !c.ended {
		bytes = min(max(c.unsent, c.lastResponse), c.share.limit/4)
	}
	c.share.responses.Add(bytes - c.chargedResponses)
	c.chargedResponses = bytes
}

func (c *call) End() {
	if !c.isLimited() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.share.requests.Add(-c.charged)
	c.messages.requests.Add(-c.grown)
	c.ended, c.charged, c.grown = true, 0, 0
	c.chargeResponsesLocked()
}

func (c *call) hasRoomForResponse() bool { return c.share.responses.Load() < c.share.limit }

// checkMemory refuses a call whose message exceeded its caller's share, and delays one while the caller does not read its responses.
func (f *Filter) checkMemory(r *request) error {
	c := callOf(r.ctx)
	switch {
	case !c.isLimited():
		return nil
	case c.refused.Load():
		return errCallerMemory
	case c.hasRoomForResponse() || r.method == keepAliveMethod || r.method == watchMethod || r.method == loginMethod:
		return nil
	}
	for end := time.Now().Add(waitBudget(r.ctx, maxResponseWait)); !c.hasRoomForResponse(); {
		if time.Now().After(end) {
			return errUnreadResponses
		}
		if err := sleep(r.ctx, responsePoll); err != nil {
			return err
		}
	}
	return nil
}

// chargeResponse charges the response to a unary call. Reads that ran in parallel have all passed checkMemory, so it drops the
// response to one if they exceed the limit by far.
func chargeResponse(r *request, response any, err error) (any, error) {
	c := callOf(r.ctx)
	if !c.isLimited() || err != nil {
		return response, err
	}
	size := encodedSize(response)
	if size >= largeResponseBytes && r.proposal.bytes == 0 && c.share.responses.Load() > c.share.limit*maxPercent/100 {
		r.load.countRefusal(memoryCheck)
		return nil, errUnreadResponses
	}
	c.queue(size)
	return response, nil
}
