package server

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/member/dbscan"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// serveHashKV answers a HashKV request with the chunked hash instead of etcd's implementation. The request filter admits only root.
func (s *Server) serveHashKV(ctx context.Context, request *etcdserverpb.HashKVRequest, etcdHandler grpc.UnaryHandler) (any, error) {
	revision := request.Revision
	if revision == 0 {
		revision = s.Server.KV().Rev()
	}
	h, err := s.Scanner.HashKV(ctx, revision)
	switch {
	case ctx.Err() != nil:
		return nil, status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, dbscan.ErrClosing):
		return nil, filter.ErrStopping
	case errors.Is(err, etcdline.ErrReadPanicked):
		return nil, err
	case err != nil:
		return etcdHandler(ctx, request) // etcd returns its own error, or computes the hash
	}
	return s.newHashKVResponse(h), nil
}

func (s *Server) newHashKVResponse(h memberapi.KeysHash) *etcdserverpb.HashKVResponse {
	response := &etcdserverpb.HashKVResponse{
		Header: &etcdserverpb.ResponseHeader{
			ClusterId: uint64(s.Server.Cluster().ID()), MemberId: uint64(s.ID()), Revision: s.Server.KV().Rev(), RaftTerm: s.Server.Term(),
		},
		Hash: h.Hash, CompactRevision: h.CompactRevision,
	}
	etcdline.SetHashRevision(response, h.Revision)
	return response
}

// listChanges serves history.Method. The request filter has checked the permission to read the keys.
func (s *Server) listChanges(ctx context.Context, request *etcdserverpb.RangeRequest) (history.Page, error) {
	page, err := s.Scanner.SearchHistory(ctx, request)
	switch {
	case ctx.Err() != nil:
		return history.Page{}, status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, dbscan.ErrClosing):
		return history.Page{}, filter.ErrStopping
	}
	return page, err
}
