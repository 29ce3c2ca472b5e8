package hostile

import (
	"bytes"
	"encoding/binary"
	"io"
	"net/http"
	"net/url"
	"path"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// Etcd is a malicious etcd server. It attacks every gRPC call, or only calls of OnlyMethod if that is set. It responds
// to the remaining calls as the leader of a single-member cluster.
type Etcd struct {
	Attack     Attack
	OnlyMethod string
	// RedirectAddress is the host:port that the member list advertises, for the Redirect attack.
	RedirectAddress string
}

// ServeHTTP implements http.Handler.
func (e Etcd) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	w.Header().Set("Content-Type", "application/grpc")
	w.Header().Set("Trailer", "Grpc-Status, Grpc-Message")
	method := path.Base(r.URL.Path)
	attack := e.Attack
	if e.OnlyMethod != "" && e.OnlyMethod != method {
		attack = ""
	}
	switch attack {
	case NoResponse:
		<-r.Context().Done()
		return
	case GzipBomb:
		w.Header().Set("Grpc-Encoding", "gzip")
		_, _ = w.Write(encodeFrame(1, buildGzipBomb()))
	case EndlessBody:
		_, _ = w.Write([]byte{0, 0x7f, 0xff, 0xff, 0xff})
		writeForever(w, r, make([]byte, 1<<20), 0)
	case SlowBody:
		_, _ = w.Write([]byte{0, 0, 0, 1, 0})
		writeForever(w, r, []byte{0}, time.Second)
	case HugeList:
		_, _ = w.Write(encodeFrame(0, bytes.Repeat(encodeFieldHeader(2, 0), 1<<20)))
	case DenseList:
		_, _ = w.Write(encodeFrame(0, bytes.Repeat(encodeFieldHeader(2, 0), 30<<10)))
	case UnsafeError:
		writeGRPCError(w, unsafeMessage)
		return
	case HugeHeader:
		writeGRPCError(w, string(bytes.Repeat([]byte("a"), 8<<20)))
		return
	default:
		_, _ = w.Write(encodeFrame(0, e.encodeValidResponse(method)))
	}
	w.Header().Set("Grpc-Status", "0")
}

// encodeValidResponse returns a well-formed response for the method.
func (e Etcd) encodeValidResponse(method string) []byte {
	header := &etcdserverpb.ResponseHeader{ClusterId: 1, MemberId: 1, Revision: 1, RaftTerm: 1}
	var response proto.Message
	switch method {
	case "MemberList":
		urls := []string{"https://" + e.RedirectAddress}
		response = &etcdserverpb.MemberListResponse{Header: header, Members: []*etcdserverpb.Member{{ID: 1, Name: "demo-0", PeerURLs: urls, ClientURLs: urls}}}
	case "Status":
		response = &etcdserverpb.StatusResponse{Header: header, Version: "3.7.3", Leader: 1, RaftTerm: 1}
	default:
		response = &etcdserverpb.AlarmResponse{Header: header}
	}
	encoded, err := proto.Marshal(response)
	if err != nil {
		panic(err)
	}
	return encoded
}

func writeGRPCError(w http.ResponseWriter, message string) {
	w.Header().Set("Grpc-Status", "13")
	w.Header().Set("Grpc-Message", url.PathEscape(message))
}

// encodeFrame adds the gRPC compression flag and length prefix to a message.
func encodeFrame(compressed byte, message []byte) []byte {
	prefix := binary.BigEndian.AppendUint32([]byte{compressed}, uint32(len(message)))
	return append(prefix, message...)
}

// encodeFieldHeader returns the tag and length of a protobuf field with size bytes.
func encodeFieldHeader(number protowire.Number, size int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.BytesType), uint64(size))
}
