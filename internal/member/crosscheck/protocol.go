package crosscheck

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/dbscan"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peercall"
)

// Path is where a member answers its peers, on the probe port and with POST.
const Path = "/hashes"

const askTimeout = time.Second

// question is the query of a request to Path.
type question struct {
	// round and revision, unless they are zero, start that round of hashing.
	round, revision int64
	withDigests     bool
}

// Answer is what a member tells its peers about its data.
type Answer struct {
	ID etcd.MemberID `json:"id"`
	// Line is the release line of etcd. The hashes of different ones are not comparable.
	Line      string                     `json:"line"`
	Revision  int64                      `json:"revision"`
	Compacted int64                      `json:"compacted"`
	Hashes    []memberapi.KeysHash       `json:"hashes"`
	Comparing memberapi.ComparisonStatus `json:"comparing"`
	// HashTime is how long the last round took, or zero.
	HashTime time.Duration `json:"hashTime"`
	// Digests is nil unless it was asked for.
	Digests *dbscan.Digests `json:"digests,omitempty"`
}

// MemberID implements hashvote.Voter.
func (a Answer) MemberID() etcd.MemberID { return a.ID }

// KeysHashes implements hashvote.Voter.
func (a Answer) KeysHashes() []memberapi.KeysHash { return a.Hashes }

// ServeHTTP serves Path.
func (c *Checker) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	peercall.Signer(c.member.Sign).Serve(w, r, c.member.ID().String(), func() any {
		query, q := r.URL.Query(), question{}
		q.round, _ = strconv.ParseInt(query.Get("round"), 10, 64) // A member has written them.
		q.revision, _ = strconv.ParseInt(query.Get("revision"), 10, 64)
		q.withDigests, _ = strconv.ParseBool(query.Get("digests"))
		return c.answer(q)
	})
}

func (c *Checker) answer(q question) Answer {
	if q.round > 0 {
		c.scanner.Compare(q.round, q.revision, c.log)
	}

	a := c.member.DescribeKeys()
	a.HashTime = c.scanner.LastComparisonTime()
	if q.withDigests {
		if digests, err := c.scanner.ReadDigests(); err == nil {
			a.Digests = &digests
		}
	}
	return a
}

// ask returns false if the peer gives no valid answer, as one of an earlier release of Quorate does.
func (c *Checker) ask(ctx context.Context, peer etcd.Member, q question) (a Answer, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	address, isKnown := c.member.ProbeAddress(peer)
	query := url.Values{"round": {fmt.Sprint(q.round)}, "revision": {fmt.Sprint(q.revision)}, "digests": {fmt.Sprint(q.withDigests)}}
	request := peercall.Request{Address: address, Receiver: peer.ID.String(), Path: Path, Query: query}
	ok = isKnown && peercall.Signer(c.member.Sign).Call(ctx, request, &a) == nil
	return a, ok
}

// askAll returns this member's answer, followed by those of the peers that run the same line of etcd.
func (c *Checker) askAll(ctx context.Context, peers []etcd.Member, q question) []Answer {
	answers := make([]Answer, 1+len(peers))
	var asking sync.WaitGroup
	for i, peer := range peers {
		asking.Go(func() {
			if a, ok := c.ask(ctx, peer, q); ok {
				answers[1+i] = a
			}
		})
	}
	own := c.answer(q)
	asking.Wait()

	answers[0] = own
	return slices.DeleteFunc(answers, func(a Answer) bool { return a.Line != own.Line })
}
