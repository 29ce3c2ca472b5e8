package job

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// A member may take so long for the hash over all its keys, and as long as a slow disk needs: it reads them
// more than once where many have changed.
const (
	hashTime = 5 * time.Minute
	hashPace = 4 << 20 // bytes a second
)

// hashes asks members for the hash of their keys at one revision.
type hashes struct {
	source   Source
	revision int64
	// compacted: a compaction came between the answers.
	compacted bool
	// begun is the endpoint that was asked ahead, whose answer comes by ahead.
	begun string
	ahead chan hashAnswer
}

type hashAnswer struct {
	hash etcdclient.HashKV
	err  error
}

// begin asks a member whose hash is wanted later.
func (h *hashes) begin(ctx context.Context, member etcdclient.MemberStatus) {
	h.begun, h.ahead = member.Endpoint, make(chan hashAnswer, 1)
	go func() {
		hash, err := hashKeys(ctx, h.source, member, h.revision)
		h.ahead <- hashAnswer{hash, err}
	}()
}

// of is a member's hash. No answer is given twice.
func (h *hashes) of(ctx context.Context, member etcdclient.MemberStatus) (etcdclient.HashKV, error) {
	var a hashAnswer
	if member.Endpoint == h.begun {
		a, h.begun = <-h.ahead, ""
	} else {
		a.hash, a.err = hashKeys(ctx, h.source, member, h.revision)
	}
	h.compacted = h.compacted || errors.Is(a.err, etcdclient.ErrCompacted)
	return a.hash, a.err
}

// hashKeys waits for a member that has not come to the revision yet.
func hashKeys(ctx context.Context, source Source, member etcdclient.MemberStatus, revision int64) (etcdclient.HashKV, error) {
	ctx, cancel := context.WithTimeout(ctx, hashTime+time.Duration(member.DatabaseSize/hashPace)*time.Second)
	defer cancel()
	for attempt := 1; ; attempt++ {
		hash, err := source.HashKV(ctx, member.Endpoint, revision)
		if !errors.Is(err, etcdclient.ErrAhead) || attempt == 5 {
			return hash, err
		}
		select {
		case <-ctx.Done():
			return hash, err
		case <-time.After(200 * time.Millisecond):
		}
	}
}
