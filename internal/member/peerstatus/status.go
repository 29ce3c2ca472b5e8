// Package peerstatus lets an agent ask its peers whether they serve, have a finding, or are short of space. Requests and answers are
// signed, so a stranger can neither open a member's gate nor stop its writes. Neither side needs a running etcd.
package peerstatus

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/peercall"
)

// Path is where a member tells its Status, on the probe port and with POST.
const Path = "/peer-status"

// votersParameter asks for Status.IsCurrent, which costs a linearizable read.
const votersParameter = "voters"

// askTimeout limits one question.
const askTimeout = time.Second

// Status is what a member tells its peers about itself. The zero value stands for no answer.
type Status struct {
	// Serves is true if the member is ready for clients.
	Serves bool `json:"serves,omitempty"`
	// AwaitsCheck is true while the gate of a cold start keeps clients out, and HasOpenGate while etcd runs and it does not.
	AwaitsCheck bool `json:"awaitsCheck,omitempty"`
	HasOpenGate bool `json:"hasOpenGate,omitempty"`
	// HasFinding is true if the member does not serve, and its volume has a finding about the whole cluster.
	HasFinding bool     `json:"hasFinding,omitempty"`
	Shortage   Shortage `json:"shortage,omitempty"`
	// IsCurrent is set only for Peers.IsCurrent.
	IsCurrent bool `json:"isCurrent,omitempty"`
}

// Shortage is a reason for all members to hold back large writes. It is empty if there is none.
type Shortage string

// The shortages.
const (
	VolumeNearlyFull Shortage = "VolumeNearlyFull"
	LeaderLogFull    Shortage = "LeaderLogFull"
)

// Peers is one member's view of the others.
type Peers struct {
	Sign      peercall.Signer
	ClusterID etcd.ClusterID
	// Self and Host identify this member. Host is the name in its peer URL.
	Self etcd.MemberID
	Host string
	// Port is the probe port of all members.
	Port int
}

// Ask returns the status of another member.
func (p Peers) Ask(ctx context.Context, m etcd.Member) Status {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	var status Status
	switch err := p.Call(ctx, m, Path, nil, &status); {
	case errors.Is(err, peercall.ErrUnknownPath):
		return p.askEarlierAgent(ctx, m)
	case err != nil:
		return Status{}
	}
	return status
}

// AskAll asks the members at once, and returns their answers. It leaves this member out.
func (p Peers) AskAll(ctx context.Context, members etcd.Members) []Status {
	others := slices.DeleteFunc(slices.Clone(members), func(m etcd.Member) bool { return m.ID == p.Self })
	answers := make([]Status, len(others))

	var asking sync.WaitGroup
	for i, m := range others {
		asking.Go(func() { answers[i] = p.Ask(ctx, m) })
	}
	asking.Wait()
	return answers
}

// IsCurrent reports whether another member has applied every write that was acknowledged before the call, and has the same voters
// as the list. The member list of a copied volume may be outdated, and its quorum too small.
func (p Peers) IsCurrent(ctx context.Context, m etcd.Member, list etcd.Members) bool {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	var status Status
	return p.Call(ctx, m, Path, url.Values{votersParameter: {FormatVoters(list)}}, &status) == nil && status.IsCurrent
}

// Call sends a signed request to a path of another member, and decodes the signed answer.
func (p Peers) Call(ctx context.Context, m etcd.Member, path string, query url.Values, answer any) error {
	return p.Sign.Call(ctx, peercall.Request{Address: p.Address(m), Receiver: p.receiver(m.ID), Path: path, Query: query}, answer)
}

// Serve responds to Call with the result of answer, if a member has signed the request for this one.
func (p Peers) Serve(w http.ResponseWriter, r *http.Request, answer func() any) {
	p.Sign.Serve(w, r, p.receiver(p.Self), answer)
}

func (p Peers) receiver(id etcd.MemberID) string { return p.ClusterID.String() + "/" + id.String() }

// Address returns HOST:PORT of a member's probe port.
func (p Peers) Address(m etcd.Member) string {
	return net.JoinHostPort(hostOf(m), strconv.Itoa(p.Port))
}

// hostOf returns the name in the member's peer URL. etcd accepts no member without one.
func hostOf(m etcd.Member) string {
	if len(m.PeerURLs) == 0 {
		return ""
	}
	return HostOf(m.PeerURLs[0])
}

// HostOf returns the name in a peer URL, or "" if that is invalid.
func HostOf(peerURL string) string {
	u, err := url.Parse(peerURL)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// VotersOf returns the FormatVoters of the caller of Peers.IsCurrent, or "" for another request.
func VotersOf(r *http.Request) string { return r.URL.Query().Get(votersParameter) }

// FormatVoters returns a text that is equal for lists with the same voters.
func FormatVoters(members etcd.Members) string {
	var ids []string
	for _, voter := range members.Voters() {
		ids = append(ids, voter.ID.String())
	}
	slices.Sort(ids)
	return strings.Join(ids, "-")
}
