package filter

import (
	"cmp"
	"context"
	"errors"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.uber.org/zap"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/activity"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/catchup"
	"github.com/quorate/quorate/internal/member/filter/membudget"
	"github.com/quorate/quorate/internal/member/filter/pace"
	"github.com/quorate/quorate/internal/member/filter/paging"
	"github.com/quorate/quorate/internal/member/filter/space"
	"github.com/quorate/quorate/internal/member/filter/writers"
)

// Member provides the facts that only the agent has. Its methods are called concurrently, for each request.
type Member interface {
	// IsRemovedOrStopping reports whether etcd can no longer serve requests.
	IsRemovedOrStopping() bool
	// IsGated reports whether a client with this common name must wait until the users of a fork are reconciled.
	IsGated(commonName string) bool
	// AwaitsCheck reports whether the operator has yet to admit clients after a cold start.
	AwaitsCheck() bool
	// AwaitAdmission waits briefly for the check of a cold start, and reports whether clients may use the data.
	AwaitAdmission(ctx context.Context) bool
	// WithholdsKeys reports whether the keys may be damaged.
	WithholdsKeys() bool
	// IsFenced reports whether a move has stopped all writes. Unless reread is true, it may miss a fence that was just raised.
	IsFenced(reread bool) bool
	// FindFullVolume returns this member if its volume has no room even for small puts.
	FindFullVolume() (etcd.MemberName, bool)
	// FindNearlyFullVolume returns a member whose volume has no room for large writes. excessBytes is the amount by which
	// the write exceeds the limit on writes in flight.
	FindNearlyFullVolume(excessBytes int64) (etcd.MemberName, bool)
	// FindFullLog returns this member or the leader, if its raft log takes too much of its memory.
	FindFullLog() (etcd.MemberName, bool)
	// RecordLargeWrite notes that a large write is about to be proposed.
	RecordLargeWrite(bytes int64)
	// NoteDefragmentation is called after etcd has copied its database into a new file.
	NoteDefragmentation()
	// VisitRecords visits the records of the revisions from first to last, inclusive, until visit returns false. It blocks no write.
	VisitRecords(first, last int64, visit func(records.Record) bool) error
	// ReadKey returns a key as it was at a revision, or nil. It fails if the database closes.
	ReadKey(key []byte, revision int64) (*mvccpb.KeyValue, error)
}

// Filter checks the requests to one running etcd. It is safe for concurrent use.
type Filter struct {
	// Auth knows the users.
	Auth *authn.Authenticator

	etcd     *etcdserver.EtcdServer
	member   Member
	ownFence etcd.Fence

	memory    *membudget.Budget
	readGate  *membudget.ReadGate
	readSizes membudget.ReadSizes
	measuring *semaphore.Weighted // see measureLists
	writers   *writers.Recorder

	reads    Reads
	database database
	cursors  paging.Cursors
	history  *catchup.History

	activity *activity.Recorder
	space    *space.Meter
	// measuredAccounts are the users whose prefixes space tracks. Only MeasureSpace uses it.
	measuredAccounts *authn.Accounts

	loads    loadTable
	streams  sync.Map            // set of *stream
	inFlight *semaphore.Weighted // bytes of large writes

	proposals *semaphore.Weighted // see allProposals
	// writesResumeAt is the end of the latest stop of writes, or nil.
	writesResumeAt atomic.Pointer[time.Time]

	requestNanos atomic.Int64 // see RequestTime

	strangerRate pace.Bucket
	httpCalls    sync.Map // *membudget.Call by ID
	lastCallID   atomic.Uint64

	logins, anonymousLogins *semaphore.Weighted

	// These are used only by Sweep.
	sweptState      authn.State
	hadWaitingReads bool
}

// Config is what a Filter needs besides its etcd.
type Config struct {
	Member Member
	// TokenKey signs tokens. All members of a cluster have the same one.
	TokenKey []byte
	// TokenTTL is how long a token is valid after its login. Zero means as long as its password.
	TokenTTL time.Duration
	// OwnFence is the fence with which the timeline began, or zero.
	OwnFence etcd.Fence
	// CallerMemory is how many bytes the open requests of one user may take. Its connections and unread responses may each take as many.
	CallerMemory int64
	// ReadMemory is how many bytes the responses to all callers may take before a list waits. Zero means no limit.
	ReadMemory int64
	// Reads says who serves long lists and old watches.
	Reads Reads
}

// New returns the filter for an etcd that accepts certificates as users. The caller must call Sweep every SweepInterval, and
// MeasureSpace every SpaceInterval.
func New(server *etcdserver.EtcdServer, config Config) *Filter {
	logins := int64(max(2, runtime.GOMAXPROCS(0)/2))
	f := &Filter{
		Auth: authn.New(server, config.TokenKey, config.TokenTTL), etcd: server, member: config.Member, ownFence: config.OwnFence,
		inFlight: semaphore.NewWeighted(maxInFlightBytes), logins: semaphore.NewWeighted(logins), anonymousLogins: semaphore.NewWeighted(logins),
		proposals: semaphore.NewWeighted(allProposals), measuring: semaphore.NewWeighted(1),
		reads: config.Reads, database: database{config.Member, server},
	}

	callerMemory := max(config.CallerMemory, 8*int64(server.Cfg.MaxRequestBytes))
	f.memory = membudget.New(callerMemory, func(c *authn.Caller) *membudget.Use { return &f.loads.find(c).memory })
	f.readGate = membudget.NewReadGate(cmp.Or(config.ReadMemory, math.MaxInt64))
	f.history = f.newHistory()
	f.activity, f.space = activity.NewRecorder(time.Now()), space.NewMeter(f.database)
	f.writers = writers.NewRecorder(server, config.Member.VisitRecords)
	return f
}

// request is a unary call, the opening of a stream, a message on a stream, or an HTTP request outside the JSON API.
type request struct {
	ctx     context.Context
	method  string // the full gRPC method, or an HTTP path
	message any    // nil for the opening of a stream, and for HTTP
	// undecoded is the encoding of message, unless that is complete.
	undecoded []byte
	proposal  proposal
	caller    authn.Caller
	load      *userLoad
	// isAdmitted is true once the request has passed the checks. cost is its load so far.
	isAdmitted bool
	cost       load.Figures
	// opensStream is true for the opening of a stream. Only its messages count as load.
	opensStream bool
	// releasesLock is true for a deletion by the Lock service. A caller whose token has ended while it waited must not keep the lock.
	releasesLock bool
	// blocking is the estimated time in the apply loop, if the request is charged for it.
	blocking time.Duration
	// reservation, unless it is nil, is the memory for the response. database is the state from before a list.
	reservation *membudget.Reservation
	database    membudget.Database
	// releases free what the checks hold until etcd has responded.
	releases []func()
	// expiry runs releases if etcd does not respond. It is nil until the request is passed to etcd.
	expiry *time.Timer
}

// ServeUnary passes a call to next unless a check refuses it. method is the full gRPC method.
func (f *Filter) ServeUnary(ctx context.Context, method string, message any, next grpc.UnaryHandler) (_ any, err error) {
	defer f.recoverIfStopping(&err)
	r := f.newRequest(ctx, method, message)
	defer r.finish()
	defer f.countRequest(r)
	if err := f.admit(r); err != nil {
		return nil, err
	}
	if login, ok := message.(*pb.AuthenticateRequest); ok {
		return f.serveLogin(r, login)
	}

	start := time.Now()
	response, err := f.forward(r, f.continueLists(r, r.listInTurn(next)))
	if err != nil {
		response = nil // It may be a nil pointer of the response's type.
	}

	duration := time.Since(start)
	r.countResponse(response, duration)
	r.chargeRead()
	if f.observeDuration(r, duration); err != nil {
		return nil, err
	}

	if _, ok := message.(*pb.DefragmentRequest); ok {
		f.member.NoteDefragmentation()
	}
	f.commitUserChange(message)
	matchScheme(r.caller.Conn, response)
	if err := membudget.CallOf(r.ctx).ChargeResponse(response, r.proposal.bytes == 0); err != nil {
		return nil, err
	}
	f.holdResponse(r, response)
	return response, nil
}

// maxAttempts limits how often a request is passed to etcd. etcd refuses it, without any effect, if any user changes while it
// runs. A client must not notice a new neighbour, and creating one takes several changes.
const maxAttempts = 100

// forward passes an admitted request to etcd, as long as its caller has access.
func (f *Filter) forward(r *request, next grpc.UnaryHandler) (any, error) {
	if isHeld(r) {
		if err := f.beginProposal(r.ctx); err != nil {
			return nil, err
		}
		defer f.endProposal()
		if err := f.checkWriteStop(r); err != nil {
			return nil, err
		}
	}
	r.startExpiry()
	for attempt := 1; ; attempt++ {
		if err := f.reauthorize(r); err != nil {
			return nil, err
		}
		response, err := f.writers.CallAndRecord(r.ctx, &r.caller, r.message, next)
		switch {
		case errors.Is(err, rpctypes.ErrGRPCAuthOldRevision) && attempt < maxAttempts:
			continue
		case errors.Is(err, rpctypes.ErrGRPCCorrupt) && f.member.IsFenced(true): // The fence was raised after the check.
			return nil, errFenced
		case r.caller.Authenticated && r.proposal.bytes == 0:
			// A member that was behind may learn only during a read that the token has ended. A write would be outdated instead.
			if c := f.Auth.Refresh(r.caller); c.Refusal != nil && c.State.Enabled {
				return nil, c.Refusal
			}
		}
		return response, err
	}
}

func (f *Filter) newRequest(ctx context.Context, method string, message any) *request {
	r := &request{method: method, caller: f.identify(ctx, method)}
	r.ctx, r.load = authn.PresentCaller(ctx, &r.caller), f.loads.find(&r.caller)
	if r.message = message; message != nil {
		r.undecoded = takeUndecoded(message)
		r.proposal = describeProposal(message)
	}
	return r
}

// maxInFlightTime is how long a write without a result counts as in flight. Raft may still hold the proposal of a client
// that has given up, and may have dropped that of a client that still waits.
const maxInFlightTime = time.Second

// startExpiry must be called before a request is passed to etcd.
func (r *request) startExpiry() {
	if len(r.releases) > 0 {
		r.expiry = time.AfterFunc(maxInFlightTime+r.blocking, r.release)
	}
}

func (r *request) finish() {
	r.reservation.Release()
	if r.expiry == nil || r.ctx.Err() == nil && r.expiry.Stop() {
		r.release()
	}
}

func (r *request) release() {
	for _, release := range r.releases {
		release()
	}
}

// admit counts a request and checks it.
func (f *Filter) admit(r *request) error {
	r.cost.Requests = 1
	r.load.requests.Inc()
	if err := f.runChecks(r); err != nil {
		return err
	}

	r.isAdmitted, r.cost.WrittenBytes = true, float64(r.proposal.bytes)
	r.load.writtenBytes.Add(r.cost.WrittenBytes)
	return nil
}

func (f *Filter) runChecks(r *request) error {
	if err := membudget.CallOf(r.ctx).Refusal; err != nil {
		return err
	}
	for _, c := range checks {
		if err := c.run(f, r); err != nil {
			r.load.countRefusal(c.name)
			return err
		}
	}
	return nil
}

// SweepInterval is how soon a revoked stream ends if it carries no message.
const SweepInterval = time.Second

// Sweep ends the streams whose users have lost access, and drops the state of deleted users and idle strangers. It must not run concurrently.
func (f *Filter) Sweep() {
	f.memory.ForgetIdleStrangers()
	f.history.Sweep()
	f.sweepReads()
	f.activity.Expire(time.Now())

	state := f.Auth.State()
	if state == f.sweptState {
		return
	}
	for s := range f.streams.Range {
		s.(*stream).reverify()
	}
	if state.Enabled {
		accounts, err := f.Auth.CurrentAccounts()
		if err != nil {
			return
		}
		f.loads.retain(accounts.Has)
	}
	f.sweptState = state
}

// ErrStopping makes a client retry on another member.
var ErrStopping = status.Error(codes.Unavailable, "etcdserver: member is stopping")

// checkStopping refuses the requests on which etcd would panic: first because the member is missing from its own member
// list, and later because the database is closed.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestRemovedMemberSurvivesRequests.
func (f *Filter) checkStopping(*request) error {
	if f.member.IsRemovedOrStopping() {
		return ErrStopping
	}
	return nil
}

// recoverIfStopping turns a panic of a removed or stopping member into ErrStopping. It must be deferred. Any other panic
// still exits the process, because etcd may hold a lock that it would never release.
func (f *Filter) recoverIfStopping(err *error) {
	if !f.member.IsRemovedOrStopping() {
		return
	}
	if cause := recover(); cause != nil {
		f.etcd.Logger().Warn("a request panicked in a removed or stopping member", zap.Any("cause", cause), zap.Stack("stack"))
		*err = ErrStopping
	}
}
