// Package writers remembers which client has written which revision through this member, and logs large deletions.
package writers

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

const (
	// LargeDeletionMessage is logged for each deletion of at least minLoggedDeletion keys. The log's rate limit must never drop it.
	LargeDeletionMessage = "a client has deleted many keys"
	minLoggedDeletion    = 100
)

// Recorder remembers the writers of one member. It is safe for concurrent use.
type Recorder struct {
	etcd   *etcdserver.EtcdServer
	visit  records.Visitor
	record writeRecord
}

// NewRecorder returns an empty Recorder.
func NewRecorder(server *etcdserver.EtcdServer, visit records.Visitor) *Recorder {
	return &Recorder{etcd: server, visit: visit}
}

// CallAndRecord passes a message to next, and records its caller if it has changed keys.
func (rec *Recorder) CallAndRecord(ctx context.Context, c *authn.Caller, message any, next grpc.UnaryHandler) (any, error) {
	revocation, _ := message.(*pb.LeaseRevokeRequest)
	var previous int64
	if revocation != nil {
		previous = rec.etcd.KV().Rev()
	}

	response, err := next(ctx, message)
	if err != nil {
		rec.logUnconfirmedDeletion(ctx, c, message, err)
	} else if revoked, ok := response.(*pb.LeaseRevokeResponse); ok && revoked.GetHeader().GetRevision() > previous {
		rec.recordEffect(c, rec.describeRevocation(ctx, revocation.GetID(), revoked.Header.Revision))
	} else {
		rec.recordEffect(c, describeEffect(message, response))
	}
	return response, err
}

// List returns the writer of each revision, or nil. The caller must be allowed to read the keys of the query. It learns a writer
// only if the revision has changed one of those, or if mayRead accepts a range in which it has changed a key.
func (rec *Recorder) List(ctx context.Context, query history.WritersQuery, mayRead func(etcdrpc.KeyRange) bool) ([]*history.Writer, error) {
	writerOf := map[int64]*history.Writer{}
	for revision, w := range rec.record.find(query.Revisions) {
		if ctx.Err() != nil {
			return nil, status.FromContextError(ctx.Err()).Err()
		}
		// The scope needs no records, so it also holds after a compaction.
		if mayRead(w.scope) || rec.hasChanged(revision, etcdrpc.KeyRange{Key: query.Key, End: query.End}) {
			writerOf[revision] = w.toWriter()
		}
	}

	writers := make([]*history.Writer, len(query.Revisions))
	for i, revision := range query.Revisions {
		writers[i] = writerOf[revision]
	}
	return writers, nil
}

// effect is what a request has changed. revision is 0 if it has changed no key: its response then has the revision of another write.
type effect struct {
	revision, deleted int64
	// scope has at least one of the deleted keys.
	scope        etcdrpc.KeyRange
	revokedLease bool
}

// describeEffect does not allocate, because it runs for every request.
func describeEffect(message, response any) (e effect) {
	switch r := response.(type) {
	case *pb.PutResponse:
		e.revision = r.GetHeader().GetRevision()
	case *pb.DeleteRangeResponse:
		if e.addDeletion(message.(*pb.DeleteRangeRequest), r); e.deleted > 0 {
			e.revision = r.GetHeader().GetRevision()
		}
	case *pb.TxnResponse:
		if hasPut := e.addTxn(message.(*pb.TxnRequest), r); hasPut || e.deleted > 0 {
			e.revision = r.GetHeader().GetRevision()
		}
	}
	return e
}

func (e *effect) addDeletion(request *pb.DeleteRangeRequest, response *pb.DeleteRangeResponse) {
	if response.GetDeleted() > e.deleted { // The scope is that of a large part.
		e.scope = etcdrpc.KeyRange{Key: request.GetKey(), End: request.GetRangeEnd()}
	}
	e.deleted += response.GetDeleted()
}

// addTxn adds the deletions in the branches that etcd has taken.
func (e *effect) addTxn(request *pb.TxnRequest, response *pb.TxnResponse) (hasPut bool) {
	operations := etcdrpc.TakenBranch(request, response)
	for i, result := range response.GetResponses()[:min(len(response.GetResponses()), len(operations))] {
		switch r := result.GetResponse().(type) {
		case *pb.ResponseOp_ResponsePut:
			hasPut = true
		case *pb.ResponseOp_ResponseDeleteRange:
			e.addDeletion(operations[i].GetRequestDeleteRange(), r.ResponseDeleteRange)
		case *pb.ResponseOp_ResponseTxn:
			hasPut = e.addTxn(operations[i].GetRequestTxn(), r.ResponseTxn) || hasPut
		}
	}
	return hasPut
}

// describeRevocation checks that a revision has deleted keys of a lease, because etcd's response does not say whether the lease had any.
// Another client may have deleted them during the call. Then both claim the revision, and the other one is right.
func (rec *Recorder) describeRevocation(ctx context.Context, lease, revision int64) effect {
	e := effect{revision: revision, revokedLease: true}
	err := rec.visit(revision, revision, func(r records.Record) bool {
		if e.deleted++; !r.IsTombstone() {
			e.deleted = 0
		} else if e.deleted == 1 {
			e.scope.Key = append([]byte(nil), r.UserKey()...)
		}
		return e.deleted > 0
	})
	if err != nil || e.deleted == 0 || etcdline.FindLease(context.WithoutCancel(ctx), rec.etcd, e.scope.Key, revision-1) != lease {
		return effect{}
	}
	return e
}

func (rec *Recorder) recordEffect(c *authn.Caller, e effect) {
	if e.revision == 0 {
		return
	}
	w := newWrite(e.revision, writerName(c), c.Conn.IP())
	w.revokedLease = e.revokedLease
	if rec.record.add(w, e.deleted, e.scope); e.deleted >= minLoggedDeletion {
		rec.etcd.Logger().Warn(LargeDeletionMessage, w.logFields(zap.Int64("revision", e.revision), zap.Int64("count", e.deleted))...)
	}
}

// logUnconfirmedDeletion names the caller of a deletion that may have outlasted its timeout. Its revision is never known.
func (rec *Recorder) logUnconfirmedDeletion(ctx context.Context, c *authn.Caller, message any, err error) {
	deletion, _ := message.(*pb.DeleteRangeRequest)
	isUnconfirmed := ctx.Err() != nil || errors.Is(err, rpctypes.ErrGRPCTimeout)
	if len(deletion.GetRangeEnd()) > 0 && isUnconfirmed {
		w := newWrite(0, writerName(c), c.Conn.IP())
		rec.etcd.Logger().Warn("the deletion of a range has timed out or was canceled, and may still be applied", w.logFields()...)
	}
}

// writerName falls back to the certificate of a client of the JSON API, which has no user while authentication is off.
func writerName(c *authn.Caller) string {
	if c.Name == "" {
		return c.Conn.CommonName()
	}
	return c.Name
}

// logFields names a writer. A log entry never has keys, because more people can read a log.
func (w *write) logFields(fields ...zap.Field) []zap.Field {
	writer := w.toWriter()
	if fields = append(fields, zap.String("user", history.FormatUser(writer.User))); writer.Address.IsValid() {
		fields = append(fields, zap.Stringer("address", writer.Address))
	}
	return fields
}

// hasChanged reports whether the database has a record of the revision for one of the keys.
func (rec *Recorder) hasChanged(revision int64, keys etcdrpc.KeyRange) (found bool) {
	_ = rec.visit(revision, revision, func(r records.Record) bool { // fails only if the database closes, or logs its error
		found = keys.Contains(r.UserKey())
		return !found
	})
	return found
}
