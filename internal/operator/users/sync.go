package users

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/observe"
)

const (
	// pollInterval is how often an agent is asked for the version of the users.
	pollInterval = 10 * time.Second
	// idleLimitsInterval is how often the agents of an idle cluster are asked about the limits on space and reads.
	idleLimitsInterval = 30 * time.Second
	// A failed pass is repeated after retryDelay, and changes no ready condition, until passes have failed for failureGrace.
	retryDelay   = 500 * time.Millisecond
	failureGrace = 30 * time.Second
	// A pass starts on no further user after passDuration, so that statuses appear early and a deletion waits little.
	passDuration = 2 * time.Second
	// nextPassDelay applies if work is left.
	nextPassDelay = time.Millisecond
	// passTimeout bounds a pass whose member answers each request slowly.
	passTimeout = 30 * time.Second
)

// Syncer reconciles the users of clusters. It is safe for concurrent use on different clusters.
type Syncer struct {
	Client   client.Writer
	Observer *observe.Observer
}

// Memory holds what has been verified for one timeline of a cluster. Losing it causes only reads. Of etcd's responses it holds only
// a few names, so its size depends on the number of EtcdUsers alone. The zero value has verified nothing.
type Memory struct {
	clusterID string
	// version is what etcd has if only this operator has changed it. Any other version begins a new round of verification.
	version etcd.AuthVersion
	round   int
	// spec is the input of planCluster that was last carried out in this round, or nil.
	spec         *clusterSpec
	sharedDenied bool
	users        map[types.UID]*userMemory
	spotCheckAt  time.Time
	failingSince time.Time
	// limitsRoles has the limits roles in etcd of each managed user for which this round has found them out.
	limitsRoles map[string][]string
	rootScan    rootScan
	// outdatedMembers is enforcement.outdated of the last pass.
	outdatedMembers []string
}

type userMemory struct {
	secret secretMemory
	// applied is the input of planUser that was last carried out, in the given round.
	applied userInput
	round   int
	// isForeign is true if etcd then had a user of this name that Quorate did not create.
	isForeign bool
	// hasAccount is true if etcd then had the user that Quorate has created.
	hasAccount bool
}

type userInput struct {
	generation int64
	credentials
}

type trackedUser struct {
	*v1alpha1.EtcdUser
	*userMemory
}

// verifiedRound returns the last round in which etcd matched the user's current spec, or -1.
func (u trackedUser) verifiedRound() int {
	if u.applied.generation != u.Generation {
		return -1
	}
	return u.round
}

// Result is the state of a cluster's authentication and users after one pass.
type Result struct {
	Cluster Outcome
	// Users has outcomes by name. Default applies to the other EtcdUsers.
	Users   map[string]Outcome
	Default Outcome
	// Space has the state of the condition SpaceLow, by name, for the Users to which it applies.
	Space map[string]Outcome
	// Working has the Users whose present credentials the etcd cluster with the ID ClusterID accepts, even if they are not ready.
	Working   map[string]bool
	ClusterID string
	// Temporary is true if Cluster and Default do not apply to objects that are ready with their current spec.
	Temporary bool
	// Status is nil unless all users were verified.
	Status *v1alpha1.AuthStatus
	// Record is set together with Status.
	Record v1alpha1.AuthRecord
	// Changes are the changes that the pass made in etcd.
	Changes []etcd.AuthChange
	// RequeueAfter is zero if only a change of an object can change the result.
	RequeueAfter time.Duration
}

func resultForAll(o Outcome) *Result    { return &Result{Cluster: o, Default: o} }
func temporaryResult(o Outcome) *Result { return &Result{Cluster: o, Default: o, Temporary: true} }

// pass is one call of Sync.
type pass struct {
	*Syncer
	cluster *v1alpha1.EtcdCluster
	memory  *Memory
	secrets map[pki.Kind]pki.Content
	caHash  string
	target  etcdclient.Target
	// etcd is nil, and store is empty, until a pass needs them.
	etcd   *etcdclient.Auth
	store  authStore
	result Result
}

// Sync makes one pass over a cluster that CheckCluster accepts, and updates m. It does not modify the cluster or the EtcdUsers.
func (s *Syncer) Sync(ctx context.Context, c *v1alpha1.EtcdCluster, users []*v1alpha1.EtcdUser, m *Memory) *Result {
	ctx, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	if m.users == nil || m.clusterID != c.Status.ClusterID {
		*m = Memory{clusterID: c.Status.ClusterID, users: map[types.UID]*userMemory{}, limitsRoles: map[string][]string{}}
	}
	p := &pass{Syncer: s, cluster: c, memory: m, result: Result{
		Users: map[string]Outcome{}, Space: map[string]Outcome{}, Working: map[string]bool{}, ClusterID: c.Status.ClusterID, RequeueAfter: pollInterval,
	}}
	switch err := p.run(ctx, users); {
	case errors.Is(err, errStaleCache):
		p.result.RequeueAfter = retryDelay
	case err != nil:
		p.reportFailure(err)
	default:
		p.memory.failingSince = time.Time{}
	}
	if p.etcd != nil {
		p.etcd.Close()
	}
	if !c.Spec.Auth.IsManaged() {
		p.result.Default = authDisabled(c.Name)
	}
	return &p.result
}

// SyncIdle is Sync for a cluster whose agents the caller polls. It asks for the next pass only when a Secret is due, or to
// check the limits on space and reads. It leaves no Secret in the cache.
func (s *Syncer) SyncIdle(ctx context.Context, c *v1alpha1.EtcdCluster, users []*v1alpha1.EtcdUser, m *Memory) *Result {
	defer s.Observer.Secrets.ForgetAll(observe.SecretsOf(c))
	for _, u := range m.users {
		if u.secret.dueAt.Sub(s.Observer.Now()) < secretInterval/2 {
			u.secret.dueAt = time.Time{} // Reading it early saves a pass of its own.
		}
	}
	result := s.Sync(ctx, c, users, m)
	if result.Status == nil || result.RequeueAfter != pollInterval {
		return result
	}
	result.RequeueAfter = secretInterval
	if result.Status.Enabled {
		for _, u := range m.users {
			result.RequeueAfter = min(result.RequeueAfter, max(u.secret.dueAt.Sub(s.Observer.Now()), pollInterval))
		}
		if slices.ContainsFunc(users, needsCurrentAgents) {
			result.RequeueAfter = min(result.RequeueAfter, idleLimitsInterval)
		}
	}
	return result
}

func (p *pass) run(ctx context.Context, users []*v1alpha1.EtcdUser) error {
	if err := p.observeVersion(ctx); err != nil {
		return err
	}
	spec := p.buildSpec(users)
	if spec.revokeOnly {
		return p.revokeDeletedUsers(ctx, spec)
	}
	if err := p.syncCluster(ctx, spec); err != nil {
		return err
	}
	switch on, outcome := decideEnabled(spec, p.memory.version.Enabled); {
	case on:
		admitted := p.admitUsers(users)
		if err := p.syncUsers(ctx, admitted); err != nil {
			return err
		}
		if err := p.scanRootUsers(ctx, spec); err != nil {
			return err
		}
		isUnverified := func(u trackedUser) bool { return u.verifiedRound() != p.memory.round }
		if p.memory.spec == nil || !p.memory.rootScan.done || slices.ContainsFunc(admitted, isUnverified) {
			p.result.RequeueAfter = nextPassDelay
			return nil
		}
		p.result.Cluster = outcome.advise(adviseDeletion(users).If(outcome.Reason == reason.UsersExist))
		p.reportVerified(admitted)
		p.memory.rootScan.addToResult(&p.result)
	case outcome.Stalled:
		p.result.Cluster, p.result.Default = outcome, outcome
	default:
		clear(p.memory.users)
		p.result.Cluster, p.result.Default = outcome, authDisabled(p.cluster.Name)
		p.reportVerified(nil)
	}
	return nil
}

func adviseDeletion(users []*v1alpha1.EtcdUser) advice.Advice {
	var names []string
	for _, u := range users {
		names = append(names, u.Name)
	}
	slices.Sort(names)
	return advice.DeleteEtcdUsers.With("users", strings.Join(names, ", "))
}

// admitUsers returns at most v1alpha1.MaxUsers users with different names, and rejects and forgets the others. A new EtcdUser never
// displaces one that was ready.
func (p *pass) admitUsers(users []*v1alpha1.EtcdUser) (admitted []trackedUser) {
	owners, previous := findOwners(users), p.memory.users
	p.memory.users = map[types.UID]*userMemory{}

	for _, u := range sortBySeniority(users) {
		switch owner := owners[u.Username()]; {
		case owner != u:
			p.result.Users[u.Name] = describeSharedUsername(owner)
		case len(admitted) == v1alpha1.MaxUsers:
			p.result.Users[u.Name] = stalled(reason.TooManyUsers,
				"EtcdCluster %q already has the maximum of %d EtcdUsers.", p.cluster.Name, v1alpha1.MaxUsers).advise(advice.DeleteEtcdUsers)
		default:
			m := cmp.Or(previous[u.UID], &userMemory{})
			p.memory.users[u.UID], admitted = m, append(admitted, trackedUser{u, m})
		}
	}
	return admitted
}

// syncUsers handles new and changed users first, then those that were verified longest ago, until passDuration is over.
func (p *pass) syncUsers(ctx context.Context, users []trackedUser) error {
	var limits enforcement
	if slices.ContainsFunc(users, func(u trackedUser) bool { return needsCurrentAgents(u.EtcdUser) }) {
		var err error
		if limits, err = p.observeEnforcement(ctx); err != nil {
			return err
		}
	}

	p.scheduleSpotCheck()
	slices.SortStableFunc(users, func(a, b trackedUser) int {
		return cmp.Or(cmp.Compare(a.verifiedRound(), b.verifiedRound()), a.secret.dueAt.Compare(b.secret.dueAt))
	})
	deadline := p.Observer.Now().Add(passDuration)
	for _, u := range users {
		if p.Observer.Now().After(deadline) {
			p.result.RequeueAfter = nextPassDelay
			break
		}
		if err := p.syncSecret(ctx, u.EtcdUser, &u.secret); err != nil {
			return err
		}
		if err := p.syncAccount(ctx, u.EtcdUser, u.userMemory); err != nil {
			return err
		}
		p.reportUser(u, limits)
	}
	return nil
}

// reportUser adds the outcomes of a user that matches etcd to the result.
func (p *pass) reportUser(u trackedUser, limits enforcement) {
	isUnenforced := needsCurrentAgents(u.EtcdUser) && len(limits.outdated) > 0
	switch {
	case u.isForeign:
		p.result.Users[u.Name] = describeForeignUser(u.EtcdUser)
	case u.Spec.Suspend:
		p.result.Users[u.Name] = describeSuspendedUser(u.EtcdUser)
	case u.secret.problem.Reason == reason.PasswordUnavailable && u.hasAccount:
		problem := u.secret.problem
		problem.Message = problem.Message.Note("The earlier password stays valid")
		p.result.Users[u.Name] = problem
	case u.secret.problem.Reason != "":
		p.result.Users[u.Name] = u.secret.problem
	case isUnenforced:
		p.result.Users[u.Name] = limits.describeOutdatedMembers()
	default:
		p.result.Users[u.Name] = describeReadyUser(u.EtcdUser, u.secret.passwordDifference)
	}
	if !u.isForeign && !u.Spec.Suspend && u.secret.isUsable() {
		p.result.Working[u.Name] = true
	}

	if u.Spec.Limits.Space == nil || !p.result.Working[u.Name] || isUnenforced {
		return
	}
	p.result.Space[u.Name] = limits.judgeSpace(u.EtcdUser)
	if p.result.Space[u.Name].Reason == reason.MeasuringSpace {
		p.result.RequeueAfter = min(p.result.RequeueAfter, measuringInterval)
	}
}

func (p *pass) reportVerified(users []trackedUser) {
	p.result.Status = &v1alpha1.AuthStatus{Enabled: p.memory.version.Enabled, Revision: int64(p.memory.version.Revision)}
	if p.memory.version.Enabled && p.memory.sharedDenied {
		p.result.Status.SharedClient = v1alpha1.SharedClientDenied
	}
	p.result.Record = v1alpha1.AuthRecord{ClusterID: p.memory.clusterID}
	if !slices.ContainsFunc(users, func(u trackedUser) bool { return u.secret.issued && u.secret.caHash != p.caHash }) {
		p.result.Record.CAHash = p.caHash
	}
}

func (p *pass) reportFailure(err error) {
	outcome := waiting(reason.AuthRequestFailed, "The users cannot be reconciled: %s. Quorate tries again.",
		message.Clause(bounds.SanitizeText(observe.DescribeError(err))))
	switch {
	case errors.Is(err, errNoMember):
		outcome = waiting(reason.ClusterUnavailable, "No member of EtcdCluster %q answers and has a leader.", p.cluster.Name).advise(advice.ShowStatus)
	case errors.Is(err, etcdclient.ErrListTooLong):
		outcome = stalled(reason.TooManyUsers, "etcd's list of users or roles exceeds %d KiB or %d names, so Quorate changes no user.",
			bounds.MaxAuthResponseBytes>>10, bounds.MaxValues).advise(advice.DeleteUnusedAccounts)
	}
	now := p.Observer.Now()
	p.memory.failingSince = cmp.Or(p.memory.failingSince, now)
	p.result.Cluster, p.result.Default, p.result.RequeueAfter = outcome, outcome, pollInterval
	if !outcome.Stalled && now.Sub(p.memory.failingSince) < failureGrace {
		p.result.Temporary, p.result.RequeueAfter = true, retryDelay
	}
}
