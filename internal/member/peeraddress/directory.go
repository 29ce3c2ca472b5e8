// Package peeraddress lets the members of a cluster reach each other while DNS still has the former address of a restarted pod.
//
// A member that starts greets its peers, at their last addresses and at those in DNS. A peer that sees a new address greets it back.
// For two minutes, the process then resolves the name to the address at which a signed answer confirms the member. TLS still decides
// who is a peer. See docs/decisions/0086-planned-stops.md.
package peeraddress

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/peercall"
)

// Path is where a member greets its peers, on the probe port and with POST.
const Path = "/greet"

const (
	// trackingTime is how long after a start the address of a peer is tracked. It exceeds the usual 30 s of a DNS cache, also of two in a row.
	trackingTime = 2 * time.Minute
	// greetInterval is the time between two greetings of a tracked peer. One that gets no answer leaves its name to DNS again.
	greetInterval = time.Second
	greetTimeout  = time.Second
	// repeatTime is the pause after which a greeting from the same source is news again.
	repeatTime = 10 * greetInterval
	// maxCandidates bounds what replayed greetings can make a member try.
	maxCandidates = 8
)

// greeting is the answer to a request to Path.
type greeting struct {
	// Address is the one at which the request has arrived. If a stranger has relayed it, that is not the one that was called.
	Address netip.Addr `json:"address"`
	// Peers has the last addresses of the other members, by host name.
	Peers map[string]netip.Addr `json:"peers"`
	// SignsStatus is missing only in the answer of an agent that does not have peerstatus.Path.
	SignsStatus bool `json:"signsStatus"`
}

// IsEarlierAgent reports whether a signed greeting proves that the agent on host cannot sign its status. from is the caller's host.
func IsEarlierAgent(ctx context.Context, sign peercall.Signer, from, host string, port int) bool {
	request := peercall.Request{Address: net.JoinHostPort(host, strconv.Itoa(port)), Receiver: host, Path: Path, Query: url.Values{"from": {from}}}
	var answer greeting
	return sign.Call(ctx, request, &answer) == nil && !answer.SignsStatus
}

// Config is what a Directory needs.
type Config struct {
	// Host is this member's name in its peer URL. Port is the probe port of all members.
	Host string
	Port int
	Sign peercall.Signer
	// LookUp asks DNS, and must not be answered by the Directory.
	LookUp func(ctx context.Context, host string) []netip.Addr
	Log    *zap.Logger
}

// Directory holds the addresses of one member's peers. It is safe for concurrent use.
type Directory struct {
	config Config
	ctx    context.Context

	mu    sync.Mutex
	peers map[string]*peer // by host name
}

// peer is the state of one host name. The Directory's lock guards it.
type peer struct {
	// address is where it has answered last, perhaps before this start. It replaces DNS only while isConfirmed.
	address     netip.Addr
	isConfirmed bool
	// candidates are addresses that a greeting has named, and that were not tried yet.
	candidates []netip.Addr
	// source is that of its last greeting.
	source    netip.Addr
	greetedAt time.Time
	// trackedUntil is zero unless a goroutine tracks the peer. wake ends its pause.
	trackedUntil time.Time
	wake         chan struct{}
}

// New returns an empty Directory, which greets peers until ctx is done.
func New(ctx context.Context, config Config) *Directory {
	return &Directory{config: config, ctx: ctx, peers: map[string]*peer{}}
}

// Add begins to greet a peer, unless it is known. lastAddress may be zero.
func (d *Directory) Add(host string, lastAddress netip.Addr) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.peers[host] == nil {
		d.proposeLocked(host, lastAddress)
	}
}

// Addresses returns where each peer has answered last.
func (d *Directory) Addresses() map[string]netip.Addr {
	d.mu.Lock()
	defer d.mu.Unlock()

	addresses := map[string]netip.Addr{}
	for host, p := range d.peers {
		if p.address.IsValid() {
			addresses[host] = p.address
		}
	}
	return addresses
}

// Find returns the confirmed address for a name in a DNS query, which may end with a search domain.
func (d *Directory) Find(name string) (netip.Addr, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for host, p := range d.peers {
		if p.isConfirmed && strings.HasPrefix(name, host+".") {
			return p.address, true
		}
	}
	return netip.Addr{}, false
}

// ServeHTTP serves Path. The source of a greeting is only a candidate, because anybody who has recorded one can send it again.
func (d *Directory) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.config.Sign.Serve(w, r, d.config.Host, func() any {
		d.noteGreeting(r.URL.Query().Get("from"), parseAddress(r.RemoteAddr))
		return greeting{Address: parseAddress(fmt.Sprint(r.Context().Value(http.LocalAddrContextKey))), Peers: d.Addresses(), SignsStatus: true}
	})
}

func parseAddress(hostPort string) netip.Addr {
	address, _ := netip.ParseAddrPort(hostPort) // The zero value is never confirmed.
	return address.Addr().Unmap()
}

// noteGreeting has the source of a greeting tried, unless the peer has answered there last. Behind a proxy it never does, so a
// repeated greeting causes no round of its own. Otherwise two members would greet each other back without end.
func (d *Directory) noteGreeting(host string, source netip.Addr) {
	d.mu.Lock()
	defer d.mu.Unlock()

	switch p := d.peers[host]; {
	case p != nil && p.address == source:
	case p != nil && p.source == source && time.Since(p.greetedAt) < repeatTime:
		p.addCandidate(source)
	default:
		d.proposeLocked(host, source)
	}

	if p := d.peers[host]; p != nil {
		p.source, p.greetedAt = source, time.Now()
	}
}

func (p *peer) addCandidate(address netip.Addr) {
	if address.IsValid() && len(p.candidates) < maxCandidates && !slices.Contains(p.candidates, address) {
		p.candidates = append(p.candidates, address)
	}
}

func (d *Directory) proposeLocked(host string, address netip.Addr) {
	if _, err := netip.ParseAddr(host); err == nil || host == d.config.Host {
		return
	}

	p := cmp.Or(d.peers[host], &peer{wake: make(chan struct{}, 1)})
	d.peers[host] = p
	p.addCandidate(address)

	if p.trackedUntil.IsZero() {
		go d.track(host, p)
	}
	p.trackedUntil = time.Now().Add(trackingTime)
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// track greets a peer until its time ends. That tells the peer this member's address, and confirms its own.
func (d *Directory) track(host string, p *peer) {
	for {
		select {
		case <-d.ctx.Done():
			return
		case <-p.wake:
		case <-time.After(greetInterval):
		}

		d.mu.Lock()
		candidates, last, wasConfirmed, isOver := p.candidates, p.address, p.isConfirmed, time.Now().After(p.trackedUntil)
		if p.candidates = nil; isOver {
			p.isConfirmed, p.trackedUntil = false, time.Time{}
		}
		d.mu.Unlock()
		if isOver {
			return
		}

		if last.IsValid() {
			candidates = append(candidates, last)
		}
		answer, hasAnswered := d.greetAny(host, candidates, !wasConfirmed)
		d.record(host, p, answer, hasAnswered)
	}
}

// record notes the result of a round of greetings.
func (d *Directory) record(host string, p *peer, answer greeting, hasAnswered bool) {
	d.mu.Lock()
	defer d.mu.Unlock()

	isNew := hasAnswered && (!p.isConfirmed || p.address != answer.Address)
	if p.isConfirmed = hasAnswered; !isNew {
		return
	}
	p.address = answer.Address
	d.config.Log.Info("found a peer", zap.String("host", host), zap.Stringer("address", answer.Address))

	// Two members that have just restarted know each other's address only from a third.
	for other, address := range answer.Peers {
		if known := d.peers[other]; known != nil && !known.isConfirmed {
			d.proposeLocked(other, address)
		}
	}
}

// greetAny returns the first valid answer from one of the addresses, or from those in DNS. The former address of a pod usually gives
// no answer at all, so all are tried at once.
func (d *Directory) greetAny(host string, addresses []netip.Addr, asksDNS bool) (greeting, bool) {
	ctx, cancel := context.WithTimeout(d.ctx, greetTimeout)
	defer cancel()

	var attempts sync.WaitGroup
	first := make(chan greeting, 1)
	greet := func(address netip.Addr) {
		request := peercall.Request{
			Address: net.JoinHostPort(address.String(), strconv.Itoa(d.config.Port)), Receiver: host, Path: Path, Query: url.Values{"from": {d.config.Host}},
		}
		var answer greeting
		if d.config.Sign.Call(ctx, request, &answer) != nil || answer.Address != address {
			return
		}

		select {
		case first <- answer:
			cancel()
		default:
		}
	}

	for _, address := range addresses {
		attempts.Go(func() { greet(address) })
	}
	if asksDNS {
		attempts.Go(func() {
			for _, address := range d.config.LookUp(ctx, host) {
				attempts.Go(func() { greet(address.Unmap()) })
			}
		})
	}

	attempts.Wait()
	close(first)
	answer, hasAnswered := <-first
	return answer, hasAnswered
}
