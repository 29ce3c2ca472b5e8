// Package load has the gRPC method with which a member reports its present load by user, client and prefix of the keys.
package load

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/netip"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/quorate/quorate/internal/lib/grpcjson"
)

// Method takes an empty BytesValue, and returns a Report as JSON in a BytesValue.
const Method = "/quorate.Load/ReadLoad"

// Figures is an amount of load. In a Report, Watches is the present number, and the other fields are rates per second.
type Figures struct {
	// Seconds is the time that etcd has worked for the requests. Each counts only with the part of its duration that its size can explain.
	Seconds float64 `json:"seconds"`
	// Requests includes refused ones. Each message on a stream is a request.
	Requests float64 `json:"requests"`
	// ReadBytes is the size of the keys and values in responses and events.
	ReadBytes float64 `json:"readBytes"`
	// WrittenBytes is the size of the writes that were passed to etcd.
	WrittenBytes float64 `json:"writtenBytes"`
	Watches      float64 `json:"watches"`
	// Events counts the events that were sent to watches.
	Events float64 `json:"events"`
	// Leases counts the leases that were granted.
	Leases float64 `json:"leases"`
}

// Add adds other to f.
func (f *Figures) Add(other Figures) {
	f.Seconds += other.Seconds
	f.Requests += other.Requests
	f.ReadBytes += other.ReadBytes
	f.WrittenBytes += other.WrittenBytes
	f.Watches += other.Watches
	f.Events += other.Events
	f.Leases += other.Leases
}

// Per returns the rates of a load that was counted for the given time.
func (f Figures) Per(seconds float64) Figures {
	return Figures{
		Seconds: f.Seconds / seconds, Requests: f.Requests / seconds, ReadBytes: f.ReadBytes / seconds, WrittenBytes: f.WrittenBytes / seconds,
		Watches: f.Watches, Events: f.Events / seconds, Leases: f.Leases / seconds,
	}
}

// HasShareOf reports whether f has at least the given share of total in one of its fields.
func (f Figures) HasShareOf(total Figures, share float64) bool {
	reaches := func(part, whole float64) bool { return part > 0 && part >= share*whole }

	return reaches(f.Seconds, total.Seconds) || reaches(f.Requests, total.Requests) || reaches(f.ReadBytes, total.ReadBytes) ||
		reaches(f.WrittenBytes, total.WrittenBytes) || reaches(f.Watches, total.Watches) || reaches(f.Events, total.Events) ||
		reaches(f.Leases, total.Leases)
}

// Report is the load of one member in the last five to ten seconds, as far as the caller may know it.
type Report struct {
	// Clients add up to the whole load.
	Clients []Client `json:"clients"`
	// Prefixes add up to the load of the requests that name keys. Each request counts in one of them.
	Prefixes []Prefix `json:"prefixes"`
	// Space has the users with a space limit.
	Space []Space `json:"space,omitempty"`
}

// Client is the load that one user causes from one address.
type Client struct {
	// User is the etcd user, or the common name of the certificate while authentication is off.
	User string `json:"user"`
	// Address is zero for the sum of the addresses that have little load, or that the caller may not know.
	Address netip.Addr `json:"address,omitzero"`
	Figures
}

// Prefix is the load on the keys with a prefix, without that of the longer prefixes in the same Report.
type Prefix struct {
	// Prefix may be a whole key. It is empty for all other keys, including those that the caller may not read.
	Prefix []byte `json:"prefix"`
	Figures
}

// Space is the size of the live keys and values that a user may write, and its limit. Both are in bytes.
type Space struct {
	User string `json:"user"`
	// Used is nil until the member has measured it.
	Used  *int64 `json:"used"`
	Limit int64  `json:"limit"`
}

// Register makes server answer Method with read, behind the server's interceptors.
func Register(server *grpc.Server, read func(context.Context) (Report, error)) {
	grpcjson.Register(server, Method, func(ctx context.Context, _ *wrapperspb.BytesValue) (any, error) { return read(ctx) })
}

// These limits are several times the size of the largest Report.
const (
	maxResponseBytes = 4 << 20
	maxValues        = 100_000
)

var errInvalidReport = errors.New("the member returned an invalid report of its load")

// Read calls Method. The names in the result are not safe to print. A member of an earlier release fails with codes.Unimplemented.
func Read(ctx context.Context, conn grpc.ClientConnInterface) (Report, error) {
	response := &wrapperspb.BytesValue{}
	if err := conn.Invoke(ctx, Method, &wrapperspb.BytesValue{}, response, grpc.MaxCallRecvMsgSize(maxResponseBytes)); err != nil {
		return Report{}, err
	}

	var report Report
	if bytes.Count(response.Value, []byte(",")) > maxValues || json.Unmarshal(response.Value, &report) != nil {
		return Report{}, errInvalidReport
	}
	return report, nil
}
