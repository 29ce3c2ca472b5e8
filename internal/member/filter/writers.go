package filter

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.uber.org/zap"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
)

const (
	// LargeDeletionMessage is logged for each deletion of at least minLoggedDeletion keys. The log's rate limit must never drop it.
	LargeDeletionMessage = "a client has deleted many keys"
	minLoggedDeletion    = 100
)

// effect is what a request has changed. revision is 0 if it has changed no key: its response then has the revision of another write.
type effect struct {
	revision, deleted int64
	// scope has at least one of the deleted keys.
	scope        access
	revokedLease bool
}

// callAndRecord passes a request to next, and records its caller if it has changed keys.
func (f *Filter) callAndRecord(r *request, next func(context.Context, any) (any, error)) (any, error) {
	revocation, _ := r.message.(*pb.LeaseRevokeRequest)
	var previous int64
	if revocation != nil {
		previous = f.etcd.KV().Rev()
	}
	response, err := next(r.ctx, r.message)
	if err != nil {
		f.logUnconfirmedDeletion(r, err)
	} else if revoked, ok := response.(*pb.LeaseRevokeResponse); ok && revoked.GetHeader().GetRevision() > previous {
		f.recordEffect(&r.caller, f.describeRevocation(r.ctx, revocation.GetID(), revoked.Header.Revision))
	} else {
		f.recordEffect(&r.caller, describeEffect(r.message, response))
	}
	return response, err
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
		e.scope = access{key: request.GetKey(), end: request.GetRangeEnd()}
	}
	e.deleted += response.GetDeleted()
}

// addTxn adds the deletions in the branches that etcd has taken.
func (e *effect) addTxn(request *pb.TxnRequest, response *pb.TxnResponse) (hasPut bool) {
	operations := request.GetFailure()
	if response.GetSucceeded() {
		operations = request.GetSuccess()
	}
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
func (f *Filter) describeRevocation(ctx context.Context, lease, revision int64) effect {
	e := effect{revision: revision, revokedLease: true}
	err := f.member.VisitRecords(revision, revision, func(r records.Record) bool {
		if e.deleted++; !r.IsTombstone() {
			e.deleted = 0
		} else if e.deleted == 1 {
			e.scope.key = append([]byte(nil), r.UserKey()...)
		}
		return e.deleted > 0
	})
	if err != nil || e.deleted == 0 || etcdline.FindLease(context.WithoutCancel(ctx), f.etcd, e.scope.key, revision-1) != lease {
		return effect{}
	}
	return e
}

func (f *Filter) recordEffect(c *caller, e effect) {
	if e.revision == 0 {
		return
	}
	w := newWrite(e.revision, c.writerName(), c.conn.IP())
	w.revokedLease = e.revokedLease
	if f.writers.add(w, e.deleted, e.scope); e.deleted >= minLoggedDeletion {
		f.etcd.Logger().Warn(LargeDeletionMessage, w.logFields(zap.Int64("revision", e.revision), zap.Int64("count", e.deleted))...)
	}
}

// logUnconfirmedDeletion names the caller of a deletion that may have outlasted its timeout. Its revision is never known.
func (f *Filter) logUnconfirmedDeletion(r *request, err error) {
	if deletion, _ := r.message.(*pb.DeleteRangeRequest); len(deletion.GetRangeEnd()) > 0 && (r.ctx.Err() != nil || errors.Is(err, rpctypes.ErrGRPCTimeout)) {
		w := newWrite(0, r.caller.writerName(), r.caller.conn.IP())
		f.etcd.Logger().Warn("the deletion of a range has timed out or was canceled, and may still be applied", w.logFields()...)
	}
}

// writerName falls back to the certificate of a client of the JSON API, which has no user while authentication is off.
func (c *caller) writerName() string {
	if c.name == "" {
		return c.conn.CommonName()
	}
	return c.name
}

// logFields names a writer. A log entry never has keys, because more people can read a log.
func (w *write) logFields(fields ...zap.Field) []zap.Field {
	writer := w.toWriter()
	if fields = append(fields, zap.String("user", history.FormatUser(writer.User))); writer.Address.IsValid() {
		fields = append(fields, zap.Stringer("address", writer.Address))
	}
	return fields
}

// ListWriters serves history.WritersMethod. It names a writer only if the revision has changed a key that the caller may read.
func (f *Filter) ListWriters(ctx context.Context, query history.WritersQuery) ([]*history.Writer, error) {
	c, keys := f.identify(ctx, history.WritersMethod), access{key: query.Key, end: query.End}
	if c.refusal != nil {
		return nil, c.refusal
	}
	if !c.isRoot {
		if err := f.confirmDenial(ctx, func() error { return f.requireAccess(c.name, keys) }); err != nil {
			return nil, err
		}
	}
	writerOf := map[int64]*history.Writer{}
	for revision, w := range f.writers.find(query.Revisions) {
		if ctx.Err() != nil {
			return nil, status.FromContextError(ctx.Err()).Err()
		}
		// The scope needs no records, so it also holds after a compaction.
		if c.isRoot || f.requireAccess(c.name, w.scope) == nil || f.hasChanged(revision, keys) {
			writerOf[revision] = w.toWriter()
		}
	}
	writers := make([]*history.Writer, len(query.Revisions))
	for i, revision := range query.Revisions {
		writers[i] = writerOf[revision]
	}
	return writers, nil
}

// hasChanged reports whether the database has a record of the revision for one of the keys.
func (f *Filter) hasChanged(revision int64, keys access) (found bool) {
	_ = f.member.VisitRecords(revision, revision, func(r records.Record) bool { // fails only if the database closes, or logs its error
		found = keys.contains(r.UserKey())
		return !found
	})
	return found
}
