package filter

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// deduplicateWatchFilters keeps one filter of each kind. etcd runs the whole list for each event, while all writes wait.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestWatchFiltersAreDeduplicated.
func (f *Filter) deduplicateWatchFilters(r *request) error {
	watch, _ := r.message.(*pb.WatchRequest)
	if create := watch.GetCreateRequest(); len(create.GetFilters()) > 1 {
		slices.Sort(create.Filters)
		create.Filters = slices.DeleteFunc(slices.Compact(create.Filters), func(kind pb.WatchCreateRequest_FilterType) bool {
			return pb.WatchCreateRequest_FilterType_name[int32(kind)] == ""
		})
	}
	return nil
}

var (
	// errInvalidSort is the error of etcd 3.6 and later.
	errInvalidSort = status.Error(codes.InvalidArgument, "etcdserver: invalid sort option")
	errUnknownEnum = status.Error(codes.InvalidArgument, "etcdserver: the request has an unknown comparison, alarm or permission type")
)

// checkEnums refuses values that etcd's API does not define. etcd panics on some of them at once, and on all of them when
// it scans its log for a downgrade.
//
// Affects: etcd 3.5 (sort options: https://github.com/etcd-io/etcd/issues/13554); 3.5, 3.6 and 3.7 (the others).
// Tests: TestHostileClient/requests_that_etcd_mishandles.
func (f *Filter) checkEnums(r *request) (err error) {
	require := func(names map[int32]string, value int32, refusal error) {
		if names[value] == "" {
			err = refusal
		}
	}
	etcdrpc.Walk(r.message, func(part any) {
		switch p := part.(type) {
		case *pb.RangeRequest:
			require(pb.RangeRequest_SortOrder_name, int32(p.SortOrder), errInvalidSort)
			require(pb.RangeRequest_SortTarget_name, int32(p.SortTarget), errInvalidSort)
		case *pb.Compare:
			require(pb.Compare_CompareResult_name, int32(p.Result), errUnknownEnum)
			require(pb.Compare_CompareTarget_name, int32(p.Target), errUnknownEnum)
		case *pb.AlarmRequest:
			require(pb.AlarmRequest_AlarmAction_name, int32(p.Action), errUnknownEnum)
			require(pb.AlarmType_name, int32(p.Alarm), errUnknownEnum)
		case *pb.AuthRoleGrantPermissionRequest:
			if p.Perm != nil {
				require(authpb.Permission_Type_name, int32(p.Perm.PermType), errUnknownEnum)
			}
		}
	})
	return err
}

// checkPutsAgainstDeletes refuses a transaction that may both put and delete a key. etcd forbids that too, but its check is
// incomplete. Such a key can crash every member, or vanish at the next compaction.
//
// Affects: etcd 3.5, 3.6 and 3.7 (https://github.com/etcd-io/etcd/pull/22395 covers a part).
// Tests: TestHostileClient/requests_that_etcd_mishandles, TestPutsAgainstDeletes.
func (f *Filter) checkPutsAgainstDeletes(r *request) (err error) {
	etcdrpc.Walk(r.message, func(part any) {
		if txn, ok := part.(*pb.TxnRequest); ok && err == nil && (deletesPutKey(txn.GetSuccess()) || deletesPutKey(txn.GetFailure())) {
			err = rpctypes.ErrGRPCDuplicateKey
		}
	})
	return err
}

// deletesPutKey reports whether one operation of a branch deletes a key that another one puts. A nested transaction counts
// as one operation, because its own branches exclude each other.
func deletesPutKey(branch []*pb.RequestOp) bool {
	if len(branch) < 2 {
		return false
	}
	type put struct {
		*pb.PutRequest
		operation int
		runEnd    int // index of the next put of another operation
	}
	var puts []put
	deletes := map[*pb.DeleteRangeRequest]int{}
	for i := range branch {
		etcdrpc.WalkOperations(branch[i:i+1], func(part any) {
			switch p := part.(type) {
			case *pb.PutRequest:
				puts = append(puts, put{PutRequest: p, operation: i})
			case *pb.DeleteRangeRequest:
				deletes[p] = i
			}
		})
	}
	if len(deletes) == 0 {
		return false
	}
	slices.SortFunc(puts, func(a, b put) int { return bytes.Compare(a.Key, b.Key) })
	for i := range slices.Backward(puts) {
		if puts[i].runEnd = i + 1; i+1 < len(puts) && puts[i+1].operation == puts[i].operation {
			puts[i].runEnd = puts[i+1].runEnd
		}
	}
	for deleted, operation := range deletes {
		if from, to := findContained(deleted, puts); from < to && (puts[from].operation != operation || puts[from].runEnd < to) {
			return true
		}
	}
	return false
}

var errPastRead = status.Error(codes.InvalidArgument,
	"etcdserver: before etcd 3.7, a transaction cannot both write and read at a given revision; read in a separate request")

// checkPastReads refuses a write together with a read that a compaction can make fail. Only the member that responds
// performs the read, so the other members would apply the write without it.
//
// Affects: etcd 3.5 and 3.6.
// Reported: https://github.com/etcd-io/etcd/issues/18667
// Tests: TestHostileClient/requests_that_etcd_mishandles.
func (f *Filter) checkPastReads(r *request) error {
	txn, _ := r.message.(*pb.TxnRequest)
	readsPast := func(op *pb.RequestOp) bool { return op.GetRequestRange().GetRevision() != 0 }
	for _, branch := range etcdrpc.BranchesOf(txn) {
		if slices.ContainsFunc(branch, readsPast) && slices.ContainsFunc(branch, isProposed) && f.hasMemberBefore(7) {
			return errPastRead
		}
	}
	return nil
}

// hasMemberBefore reports whether any member may run a release before 3.minor.
func (f *Filter) hasMemberBefore(minor int) bool {
	version, err := etcd.ParseVersion(fmt.Sprint(f.etcd.ClusterVersion()))
	return err != nil || version.Minor < minor
}

// maxAuthNameBytes is the longest key of etcd's database.
const maxAuthNameBytes = 32 << 10

var errInvalidName = status.Error(codes.InvalidArgument, "etcdserver: the name of a user or role must be valid UTF-8")

// checkAuthNames refuses the names of users and roles that make every member exit: a long one when it is applied, and one
// that is not UTF-8 when etcd 3.7 reads it after an upgrade.
//
// Affects: etcd 3.5, 3.6 and 3.7 (length); 3.5 and 3.6 (encoding).
// Tests: TestLongAuthNames, TestHostileClient/requests_that_etcd_mishandles.
func (f *Filter) checkAuthNames(r *request) error {
	var names [3]string
	if m, ok := r.message.(interface{ GetName() string }); ok {
		names[0] = m.GetName()
	}
	if m, ok := r.message.(interface{ GetUser() string }); ok {
		names[1] = m.GetUser()
	}
	if m, ok := r.message.(interface{ GetRole() string }); ok {
		names[2] = m.GetRole()
	}
	for _, name := range names {
		if len(name) > maxAuthNameBytes {
			return rpctypes.ErrGRPCRequestTooLarge
		}
		if !utf8.ValidString(name) {
			return errInvalidName
		}
	}
	return nil
}

// checkDowngrade refuses to begin a downgrade of etcd 3.5, whose members would exit and never start again.
//
// Affects: etcd 3.5.
// Tests: TestHostileClient/requests_that_etcd_mishandles.
func (f *Filter) checkDowngrade(r *request) error {
	if m, ok := r.message.(*pb.DowngradeRequest); ok && m.Action == pb.DowngradeRequest_ENABLE && etcdline.BinaryVersion().Minor == 5 {
		return rpctypes.ErrGRPCInvalidDowngradeTargetVersion
	}
	return nil
}

// commitTimeout limits how long the response to a change of a user waits for commitUserChange. The lease lives as long.
const commitTimeout = 5 * time.Second

// commitUserChange makes all members commit their database after a change of a user, before the client can send the next one.
//
// etcd 3.5 reuses its buffer of uncommitted records, and reads one record past its end. If an earlier batch had several users, it
// can find an outdated one there. Each member cuts its batches by its own clock, so one may deny a write that the others apply.
// A deletion commits at the same index on all members, and a lease is the only thing whose deletion changes no revision.
//
// Affects: etcd 3.5.
// Tests: TestUserChangeIsNeverStale.
func (f *Filter) commitUserChange(message any) {
	switch message.(type) {
	case *pb.AuthUserAddRequest, *pb.AuthUserDeleteRequest, *pb.AuthUserChangePasswordRequest,
		*pb.AuthUserGrantRoleRequest, *pb.AuthUserRevokeRoleRequest, *pb.AuthRoleDeleteRequest:
	default:
		return
	}
	if !f.hasMemberBefore(6) {
		return
	}
	// The caller may have just given up its own access.
	ctx, cancel := context.WithTimeout(authn.AsRoot(context.Background()), commitTimeout)
	defer cancel()
	lease, err := f.etcd.LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: int64(commitTimeout.Seconds())})
	if err == nil {
		_, err = f.etcd.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: lease.ID})
	}
	if err != nil {
		f.etcd.Logger().Warn("failed to commit the database after a change of a user", zap.Error(err))
	}
}

// mergeUnknownServices gives all unknown services one name, because gRPC's health server never forgets a name that was watched.
//
// Affects: etcd 3.5, 3.6 and 3.7, because they require a gRPC-Go before 1.85, which has the fix.
// Tests: TestStrangerIsBounded/health.
func (f *Filter) mergeUnknownServices(r *request) error {
	if m, ok := r.message.(*grpc_health_v1.HealthCheckRequest); ok && m.Service != "" {
		m.Service = "unknown"
	}
	return nil
}
