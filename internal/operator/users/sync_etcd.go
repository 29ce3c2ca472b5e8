package users

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

var (
	errNoMember   = errors.New("no member answers and has a leader")
	errStaleCache = errors.New("the observation is outdated")
)

// observeVersion asks an agent for the version of the users. It connects to etcd only if that is not the expected one.
func (p *pass) observeVersion(ctx context.Context) error {
	p.secrets = map[pki.Kind]pki.Content{}
	for _, kind := range resource.PKIPlan(p.cluster, nil).Kinds() {
		if kind != pki.OperatorTLS && kind != pki.ClientCA {
			continue
		}
		secret, err := p.Observer.Secrets.Get(ctx, client.ObjectKey{Namespace: p.cluster.Namespace, Name: kind.SecretName(p.cluster.Name)})
		if err != nil {
			return err
		}
		if secret != nil {
			p.secrets[kind] = usertext.DecodeSecret(secret.Data)
		}
	}
	p.caHash = pki.UserCAHash(p.secrets)
	config, err := pki.EtcdTLS(p.secrets[pki.OperatorTLS])
	if err != nil {
		return err
	}
	address, version, err := p.findVoter(ctx, bounds.AgentReadTimeout)
	if errors.Is(err, errNoMember) && meta.IsStatusConditionTrue(p.cluster.Status.Conditions, v1alpha1.ConditionReady) {
		address, version, err = p.findVoter(ctx, observe.ExtendedTimeout) // The agents may only be slow.
	}
	if err != nil {
		return err
	}
	p.target = etcdclient.Target{Endpoints: []string{"https://" + names.ClientAddress(address)}, TLS: config, ServerName: names.ClientHost(p.cluster)}
	if version == p.memory.version {
		return nil
	}
	return p.connect(ctx)
}

// findVoter returns the address of a voter that has a leader, and the version that it reports. It tries the leader first.
func (p *pass) findVoter(ctx context.Context, timeout time.Duration) (string, etcd.AuthVersion, error) {
	agents, err := p.listAgents(ctx)
	if err != nil {
		return "", etcd.AuthVersion{}, err
	}

	for _, agent := range agents {
		report, err := agent.ReportOnce(ctx, timeout)
		if err != nil || report.Etcd == nil {
			continue
		}
		if e := report.Etcd; e.ClusterID.String() == p.memory.clusterID && e.Leader != 0 && !e.IsLearner && !e.Defragmenting && e.NoProgress == "" {
			return agent.Address, e.Auth, nil
		}
	}
	return "", etcd.AuthVersion{}, errNoMember
}

type memberAgent struct {
	memberclient.Agent
	member string
}

// listAgents returns the agents of the members whose pods have an address, the leader's first.
func (p *pass) listAgents(ctx context.Context) (agents []memberAgent, _ error) {
	config, err := pki.ControlTLS(p.secrets[pki.OperatorTLS])
	if err != nil {
		return nil, err
	}

	var members []string
	for _, m := range p.cluster.Status.Members {
		if members = append(members, m.Name); m.Name == p.cluster.Status.Leader {
			slices.Reverse(members)
		}
	}
	for _, name := range members {
		pod := &corev1.Pod{}
		if p.Observer.Cached.Get(ctx, client.ObjectKey{Namespace: p.cluster.Namespace, Name: name}, pod) != nil || pod.Status.PodIP == "" {
			continue
		}
		agents = append(agents, memberAgent{observe.AgentOf(p.cluster, pod, p.secrets[pki.OperatorTLS], config), name})
	}
	return agents, nil
}

// connect prepares the first request of a pass to etcd. It confirms the EtcdCluster with the API server, and reads the version
// and the names of all users and roles.
func (p *pass) connect(ctx context.Context) (err error) {
	if p.etcd != nil {
		return nil
	}
	live := &v1alpha1.EtcdCluster{}
	if err := p.Observer.Live.Get(ctx, client.ObjectKeyFromObject(p.cluster), live); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read EtcdCluster: %w", err)
	}
	if live.UID != p.cluster.UID || live.Generation != p.cluster.Generation || live.Status.Operator != p.Observer.Self {
		return errStaleCache
	}
	if p.etcd, err = etcdclient.NewAuth(p.target); err != nil {
		return err
	}
	if err := p.readVersion(ctx); err != nil {
		return err
	}
	p.store.users, p.store.roles, err = p.etcd.List(ctx)
	return err
}

// readVersion begins a new round if anything but this operator has changed authentication.
func (p *pass) readVersion(ctx context.Context) error {
	id, version, err := p.etcd.Version(ctx)
	switch {
	case err != nil:
		return err
	case id.String() != p.memory.clusterID:
		return errNoMember
	case version != p.memory.version:
		p.memory.version, p.memory.spec = version, nil
		p.memory.round++
		clear(p.memory.limitsRoles)
	}
	return nil
}

func (p *pass) buildSpec(users []*v1alpha1.EtcdUser) clusterSpec {
	c, usernames := p.cluster, listUsernames(users)
	if !c.Spec.Auth.IsManaged() {
		return clusterSpec{revokeOnly: true, usernames: usernames}
	}
	spec := clusterSpec{
		enabled: c.Spec.Auth.IsEnabled(), sharedPolicy: c.Spec.Auth.SharedClient, usernames: usernames,
		operator: p.target.TLS.Certificates[0].Leaf.Subject.CommonName, shared: resource.PKIPlan(c, nil).SharedCommonName(),
	}
	spec.wasEnabled = spec.enabled || c.Status.Auth != nil && c.Status.Auth.Enabled
	return spec
}

// revokeDeletedUsers is the whole pass for a cluster whose users are no longer managed. It revokes also while authentication
// is off, which may be turned on by hand. So it needs no polling: a deleted EtcdUser and a new timeline both cause a reconcile.
func (p *pass) revokeDeletedUsers(ctx context.Context, spec clusterSpec) error {
	clear(p.memory.users)
	if !reflect.DeepEqual(p.memory.spec, &spec) {
		p.memory.spec = nil
		if err := p.connect(ctx); err != nil {
			return err
		}
		changes := planRevocations(spec, p.store)
		if err := p.confirmRemovals(ctx, changes); err != nil {
			return err
		}
		if err := p.apply(ctx, changes); err != nil {
			return err
		}
	}
	p.memory.spec, p.result.RequeueAfter = &spec, 0
	return nil
}

// syncCluster carries out planCluster, unless that was done in this round.
func (p *pass) syncCluster(ctx context.Context, spec clusterSpec) (err error) {
	if reflect.DeepEqual(p.memory.spec, &spec) {
		return nil
	}
	p.memory.spec = nil
	if err := p.connect(ctx); err != nil {
		return err
	}
	p.store.enabled = p.memory.version.Enabled
	if p.store.rootRoles, err = p.readRoles(ctx, etcd.Root); err != nil {
		return err
	}
	if p.store.sharedRoles, err = p.readRoles(ctx, spec.shared); err != nil {
		return err
	}
	if p.store.formerShared, err = p.readFormerSharedUsers(ctx, spec); err != nil {
		return err
	}
	p.memory.sharedDenied = isSharedDenied(spec, p.store)
	changes := planCluster(spec, p.store, rand.Text())
	if err := p.confirmRemovals(ctx, changes); err != nil {
		return err
	}
	if err := p.apply(ctx, changes); err != nil {
		return err
	}
	maps.DeleteFunc(p.memory.limitsRoles, func(user string, _ []string) bool { return !spec.usernames[user] })
	if err := p.deleteUnusedLimitsRoles(ctx); err != nil {
		return err
	}
	p.memory.spec = &spec
	if p.store.enabled == p.memory.version.Enabled {
		return nil
	}
	_, err = p.etcd.RolesOf(ctx, etcd.Root) // The operator must still have access before it issues Secrets.
	return err
}

// confirmRemovals returns errStaleCache if the API server has an EtcdUser that forbids one of the changes.
func (p *pass) confirmRemovals(ctx context.Context, changes []etcd.AuthChange) error {
	removed, disables := map[string]bool{}, false
	for _, c := range changes {
		disables = disables || c.Op == etcd.AuthDisable
		if c.Op == etcd.UserDelete || c.Op == etcd.RoleDelete {
			owner, _ := userOfRole(c.Role)
			removed[c.User], removed[owner] = true, true
		}
	}
	if len(removed) == 0 && !disables {
		return nil
	}
	live := &v1alpha1.EtcdUserList{}
	if err := p.Observer.Live.List(ctx, live, client.InNamespace(p.cluster.Namespace), objectcache.OfCluster(p.cluster.Name)); err != nil {
		return fmt.Errorf("list EtcdUsers: %w", err)
	}
	for name, isActive := range listUsernames(Select(live, p.cluster.Name)) {
		if disables || isActive && removed[name] {
			return errStaleCache
		}
	}
	return nil
}

// Select returns the EtcdUsers of a cluster that are not being deleted.
func Select(list *v1alpha1.EtcdUserList, cluster string) (users []*v1alpha1.EtcdUser) {
	for i := range list.Items {
		if u := &list.Items[i]; u.Spec.ClusterName == cluster && u.DeletionTimestamp == nil {
			users = append(users, u)
		}
	}
	return users
}

// syncAccount carries out planUser, unless that was done in this round. syncCluster has removed a suspended user.
func (p *pass) syncAccount(ctx context.Context, u *v1alpha1.EtcdUser, m *userMemory) error {
	input, name := userInput{u.Generation, m.secret.credentials}, u.Username()
	if m.applied == input && m.round == p.memory.round {
		return nil
	}
	if err := p.connect(ctx); err != nil {
		return err
	}

	m.isForeign = slices.Contains(p.store.users, name) && !p.store.isManaged(name)
	if m.isForeign || u.Spec.Suspend {
		m.applied, m.round = input, p.memory.round
		return nil
	}

	have, err := p.readAccount(ctx, u, input.password)
	if err != nil {
		return err
	}
	m.applied = userInput{}
	delete(p.memory.limitsRoles, name)
	if err := p.apply(ctx, planUser(u, input.credentials, have)); err != nil {
		return err
	}
	p.memory.limitsRoles[name] = limitsRolesOf(u)
	if err := p.deleteUnusedLimitsRoles(ctx); err != nil {
		return err
	}
	m.applied, m.round, m.hasAccount = input, p.memory.round, slices.Contains(p.store.users, name)
	return nil
}

// readAccount reads what etcd has for an EtcdUser. It checks password, unless that is empty.
func (p *pass) readAccount(ctx context.Context, u *v1alpha1.EtcdUser, password string) (have account, err error) {
	name := u.Username()
	have = account{
		hasUser: slices.Contains(p.store.users, name), hasRole: slices.Contains(p.store.roles, roleOf(u)),
		unconfirmedPassword: hasUnconfirmedPassword(u, p.memory.clusterID), limitsRoles: map[string][]etcd.Permission{},
	}
	if have.roles, err = p.readRoles(ctx, name); err != nil {
		return account{}, err
	}
	if have.hasRole {
		if have.permissions, err = p.etcd.PermissionsOf(ctx, roleOf(u)); err != nil {
			return account{}, err
		}
	}

	for _, role := range limitsRolesOf(u) {
		if !slices.Contains(p.store.roles, role) {
			continue
		}
		if have.limitsRoles[role], err = p.etcd.PermissionsOf(ctx, role); err != nil {
			return account{}, err
		}
	}

	if have.hasUser && password != "" {
		isAccepted, err := p.etcd.HasPassword(ctx, name, password)
		if err != nil {
			return account{}, err
		}
		have.wrongPassword = !isAccepted
	}
	return have, nil
}

func (p *pass) readRoles(ctx context.Context, user string) ([]string, error) {
	if !slices.Contains(p.store.users, user) {
		return nil, nil
	}
	return p.etcd.RolesOf(ctx, user)
}

// apply makes changes in order. If a failed one took effect anyway, the next pass finds an unexpected version.
func (p *pass) apply(ctx context.Context, changes []etcd.AuthChange) error {
	for _, change := range changes {
		if err := p.etcd.Apply(ctx, change); err != nil {
			return err
		}
		p.memory.version, p.result.Changes = p.memory.version.After(change), append(p.result.Changes, change)
		p.store.updateNames(change)
	}
	return nil
}

// updateNames keeps the lists of users and roles current after a change.
func (s *authStore) updateNames(change etcd.AuthChange) {
	switch change.Op {
	case etcd.UserAdd:
		s.users = append(s.users, change.User)
	case etcd.UserDelete:
		s.users = slices.DeleteFunc(s.users, func(user string) bool { return user == change.User })
	case etcd.RoleAdd:
		s.roles = append(s.roles, change.Role)
	case etcd.RoleDelete:
		s.roles = slices.DeleteFunc(s.roles, func(role string) bool { return role == change.Role })
	}
}
