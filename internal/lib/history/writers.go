package history

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/netip"
	"regexp"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/grpcjson"
)

const (
	// WritersMethod takes a WritersQuery, and returns a Writer or null for each of its revisions. Both are JSON in a BytesValue.
	WritersMethod = "/quorate.Writers/ListWriters"
	// MaxWriterRevisions limits the revisions of a WritersQuery.
	MaxWriterRevisions = 256
	// MaxUserBytes is the length to which a member truncates the name of a writer. It fits a common name, and an EtcdUser.
	MaxUserBytes = 64

	maxWritersBytes = MaxWriterRevisions << 10
)

// WritersQuery asks one member for the writers of those revisions that it has served.
type WritersQuery struct {
	// Key and End are a range in etcd's notation. The caller must be allowed to read it, and each revision should have changed a key in it.
	Key       []byte  `json:"key"`
	End       []byte  `json:"end,omitempty"`
	Revisions []int64 `json:"revisions"`
}

// Writer is the client that has written a revision.
type Writer struct {
	// User is the etcd user, or the common name of the certificate while authentication is off. ListWriters returns it as FormatUser does.
	User string `json:"user"`
	// Address is zero if it is not known.
	Address netip.Addr `json:"address,omitzero"`
	// Time is when the member had applied the write, by its own clock.
	Time time.Time `json:"time"`
	// RevokedLease is true if the client has deleted the keys by revoking their lease.
	RevokedLease bool `json:"revokedLease,omitempty"`
}

var plainUser = regexp.MustCompile(`^[\w.:@/-]+$`)

// FormatUser returns a name in printable ASCII. It quotes a name that could pass for other output, or for another name.
func FormatUser(name string) string {
	switch {
	case name == "":
		return "(anonymous)"
	case name == "unknown" || !plainUser.MatchString(name):
		return strconv.QuoteToASCII(name)
	}
	return name
}

// RegisterWriters makes server answer WritersMethod with list, behind the server's interceptors.
func RegisterWriters(server *grpc.Server, list func(context.Context, WritersQuery) ([]*Writer, error)) {
	grpcjson.Register(server, WritersMethod, func(ctx context.Context, request *wrapperspb.BytesValue) (any, error) {
		var query WritersQuery
		const otherFields = 2
		if bytes.Count(request.Value, []byte(",")) >= MaxWriterRevisions+otherFields || json.Unmarshal(request.Value, &query) != nil ||
			len(query.Key) == 0 || len(query.Revisions) > MaxWriterRevisions {
			return nil, status.Errorf(codes.InvalidArgument, "a query for writers needs a key, and at most %d revisions", MaxWriterRevisions)
		}
		return list(ctx, query)
	})
}

var errInvalidWriters = errors.New("the member returned an invalid list of writers")

// ListWriters calls WritersMethod, and returns a Writer or nil for each revision. They are safe to print. Plain etcd fails with
// codes.Unimplemented.
func ListWriters(ctx context.Context, conn grpc.ClientConnInterface, query WritersQuery) ([]*Writer, error) {
	request, err := json.Marshal(query)
	response := &wrapperspb.BytesValue{}
	if err = cmp.Or(err, conn.Invoke(ctx, WritersMethod, wrapperspb.Bytes(request), response, grpc.MaxCallRecvMsgSize(maxWritersBytes))); err != nil {
		return nil, err
	}
	var decoded [MaxWriterRevisions]*Writer // An array drops further elements.
	if len(query.Revisions) > len(decoded) || json.Unmarshal(response.Value, &decoded) != nil {
		return nil, errInvalidWriters
	}
	writers := decoded[:len(query.Revisions)]
	for _, w := range writers {
		if w == nil {
			continue
		}
		if w.Time = w.Time.UTC(); w.Time.Year() < 1970 || w.Time.Year() > 9999 { // JSON could not encode it again.
			return nil, errInvalidWriters
		}
		// Each invalid byte of a name has become three. The zone of an address can be any text.
		w.User, w.Address = FormatUser(bounds.Truncate(w.User, 3*MaxUserBytes)), w.Address.WithZone("")
	}
	return writers, nil
}
