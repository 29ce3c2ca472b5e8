package users

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/test/cure"
)

func newUser(name string) *v1alpha1.EtcdUser {
	return &v1alpha1.EtcdUser{Name: name, UID: "01234567-89ab-cdef-0123-456789abcdef"}
}

// appName appears as APP in the expected changes.
var appName = newUser("app").Username()

func format(changes []etcd.AuthChange) string {
	return strings.ReplaceAll(strings.Join(list.Map(changes, etcd.AuthChange.String), "; "), appName, "APP")
}

func TestPlanCluster(t *testing.T) {
	names, app := []string{"root", "shared", "imported", appName}, map[string]bool{appName: true}
	on := authStore{enabled: true, users: names, roles: names, rootRoles: []string{"root"}, sharedRoles: []string{"imported"}}
	for name, c := range map[string]struct {
		spec   clusterSpec
		have   authStore
		reason reason.Reason
		want   string
	}{
		"enable": {clusterSpec{enabled: true, operator: "root", shared: "shared"}, authStore{}, reason.AuthEnabled,
			"role add root; user add root; user grant-role root root; user add shared; user grant-role shared root; auth enable"},
		"operator would be locked out": {clusterSpec{enabled: true, operator: "admin"}, authStore{users: names}, reason.OperatorNotRoot, ""},
		"limited shared user":          {clusterSpec{enabled: true, shared: "shared", usernames: app}, on, reason.AuthEnabled, ""},
		"no shared client": {clusterSpec{enabled: true, shared: "shared", sharedPolicy: "Denied", usernames: app}, on, reason.AuthEnabled,
			"user delete shared"},
		"disable with users":         {clusterSpec{usernames: app}, on, reason.UsersExist, ""},
		"disable":                    {clusterSpec{}, on, reason.AuthDisabled, "user delete APP; role delete APP; auth disable"},
		"user of a disabled cluster": {clusterSpec{operator: "root", usernames: app}, authStore{}, reason.AuthDisabled, ""},
	} {
		_, outcome := decideEnabled(c.spec, c.have.enabled)
		if got := format(planCluster(c.spec, c.have, "random")); got != c.want || outcome.Reason != c.reason {
			t.Errorf("%s: got %s and %q", name, outcome.Reason, got)
		}
	}
}

func TestDefaultRoleOfSharedClient(t *testing.T) {
	for name, c := range map[string]struct {
		have authStore
		want string
	}{
		"authentication is off":       {authStore{users: []string{"app"}}, etcd.Root},
		"backup of another cluster":   {authStore{enabled: true, users: []string{"root", "old-client", appName}, formerShared: []string{"old-client"}}, etcd.Root},
		"import of a similar name":    {authStore{enabled: true, users: []string{"root", "app-client"}}, noAccessRole},
		"interrupted, and no import":  {authStore{enabled: true, users: []string{"root", "demo-client"}}, etcd.Root},
		"import":                      {authStore{enabled: true, users: []string{"root", "app"}}, noAccessRole},
		"interrupted before its role": {authStore{enabled: true, users: []string{"root", "app", "demo-client"}}, noAccessRole},
		"a user was added later":      {authStore{enabled: true, users: []string{"app"}, sharedRoles: []string{"root"}}, ""},
	} {
		if got := decideSharedRole(clusterSpec{shared: "demo-client"}, c.have); got != c.want {
			t.Errorf("%s: got the role %q, want %q", name, got, c.want)
		}
	}
}

func TestPlanUser(t *testing.T) {
	const grant, revoke = "role grant-permission APP ", "role revoke-permission APP "
	read := etcd.Permission{Key: "/a/", RangeEnd: "/a0", Read: true}
	with := func(permissions ...etcd.Permission) account {
		return account{hasUser: true, hasRole: true, roles: []string{appName}, permissions: permissions}
	}
	u := newUser("app")
	u.Spec.Permissions = []v1alpha1.Permission{{Prefix: "/a/", Access: v1alpha1.AccessRead}}
	for want, have := range map[string]account{
		"": with(read),
		"role add APP; user add APP; user grant-role APP APP; " + grant + "/a/": {},
		grant + "/a/":                            with(etcd.Permission{Key: "/a/", RangeEnd: "/a0", Read: true, Write: true}),
		grant + "/a/; " + revoke + "/":           with(etcd.Permission{Key: "/", RangeEnd: "0", Read: true}),
		revoke + "/a/; " + grant + "/a/":         with(read, read),
		grant + "/a/; user revoke-role APP root": {hasUser: true, hasRole: true, roles: []string{appName, "root"}},
	} {
		if got := format(planUser(u, credentials{issued: true}, have)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	u.Spec = v1alpha1.EtcdUserSpec{Admin: true}
	if got := format(planUser(u, credentials{}, with(read))); got != "user grant-role APP root; "+revoke+"/a/" {
		t.Errorf("an administrator gets %q", got)
	}
}

func TestPlanSecret(t *testing.T) {
	c, u, now := &v1alpha1.EtcdCluster{}, newUser(strings.Repeat("n", 63)), time.Now()
	if len(u.Username()) != 64 || !v1alpha1.IsManagedUsername(u.Username()) {
		t.Errorf("the name is %s", u.Username())
	}
	oldCA, _ := pki.NewCA(pki.Plan{}, pki.ClientCA, now)
	newCA, _ := pki.NewCA(pki.Plan{}, pki.ClientCA, now)
	both := append(bytes.Clone(oldCA[pki.KeyCert]), newCA[pki.KeyCert]...)
	issued, _ := planSecret(c, u, nil, oldCA, "", now)
	for name, stage := range map[string]struct {
		signer         pki.Content
		bundle         []byte
		reissue, signs bool
	}{
		"new CA trusted": {oldCA, both, false, true}, "new CA signs": {newCA, both, true, true},
		"CA lost": {nil, both, false, false}, "CA replaced by hand": {newCA, oldCA[pki.KeyBundle], false, false},
	} {
		ca := pki.UserCA(map[pki.Kind]pki.Content{pki.ClientCA: stage.signer, pki.OperatorTLS: {"client-ca.crt": stage.bundle}})
		got, _ := planSecret(c, u, issued, ca, "", now)
		if !bytes.Equal(got.Data[pki.KeyBundle], stage.bundle) || bytes.Equal(got.Data[pki.KeyCert], issued.Data[pki.KeyCert]) == stage.reissue {
			t.Errorf("%s: wrong bundle or certificate", name)
		}
		if _, problem := planSecret(c, u, nil, ca, "", now); (problem.Reason == reason.NoClientCA) == stage.signs {
			t.Errorf("%s: a new user has %+v", name, problem)
		}
	}

	withPassword := newUser("app")
	withPassword.Spec.Credentials = v1alpha1.CredentialsPassword
	secret, _ := planSecret(c, withPassword, nil, oldCA, "random", now)
	if config, err := pki.UserTLS(secret.Data); err != nil || config.Certificates[0].Leaf.Subject.CommonName != "" {
		t.Errorf("the certificate for a password has a common name, or is unusable: %v", err)
	}
	c.Spec.TLS.SecretRefs = &v1alpha1.SecretReferences{}
	secret, _ = planSecret(c, withPassword, nil, oldCA, "random", now)
	if _, problem := planSecret(c, u, nil, oldCA, "", now); problem.Reason != reason.NoClientCA || len(secret.Data) != 3 {
		t.Errorf("with secretRefs, a certificate has %+v, and the Secret of a password %d keys", problem, len(secret.Data))
	}
}

// TestUnusablePasswordIsKept verifies that a password that the user wrote is reported instead of replaced, and makes no account.
func TestUnusablePasswordIsKept(t *testing.T) {
	c, u, now := &v1alpha1.EtcdCluster{}, newUser("app"), time.Now()
	u.Spec.Credentials = v1alpha1.CredentialsPassword
	ca, _ := pki.NewCA(pki.Plan{}, pki.ClientCA, now)
	for _, password := range []string{strings.Repeat("x", maxPasswordBytes+1), "\xff"} {
		live := newSecret(c, u)
		live.Data = map[string][]byte{v1alpha1.SecretKeyPassword: []byte(password)}
		secret, problem := planSecret(c, u, live, ca, "random", now)
		if string(secret.Data[v1alpha1.SecretKeyPassword]) != password || len(secret.Data[pki.KeyCert]) == 0 {
			t.Errorf("%q: the password was replaced, or no certificate was issued", password)
		}
		if changes := planUser(u, credentialsIn(u, secret, ""), account{}); len(changes) > 0 {
			t.Errorf("%q: a new user gets %v", password, changes)
		}

		correct := cure.Follow(t, advice.CorrectPassword).Reached(problem.Message)
		delete(secret.Data, v1alpha1.SecretKeyPassword)
		secret, problem = planSecret(c, u, secret, ca, "random", now)
		if got := credentialsIn(u, secret, ""); got != (credentials{issued: true, password: "random"}) {
			t.Errorf("%q: after the advice, the credentials are %+v", password, got)
		}
		correct.Cured(cmp.Or(problem.Reason, reason.Steady))
	}
}

// TestUserValidity verifies that a changed validity is applied at once, and when the new certificate is renewed.
func TestUserValidity(t *testing.T) {
	const day = 24 * time.Hour
	start := time.Now()
	ca, _ := pki.NewCA(pki.Plan{}, pki.ClientCA, start)
	now, c, u := start.Add(100*day), &v1alpha1.EtcdCluster{}, newUser("app")
	toAPI := func(d time.Duration) *v1alpha1.Duration {
		if d == 0 {
			return nil
		}
		return &v1alpha1.Duration{Duration: d}
	}
	secret, _ := planSecret(c, u, nil, ca, "", now)
	for _, step := range []struct{ validity, renewBefore, wantValidity, wantRenewal time.Duration }{
		{1825 * day, 0, 1825 * day, 1825 * day * 2 / 3},
		{3650 * day, 0, pki.CAValidity - 100*day, 0}, // A renewal could not extend it beyond the CA.
		{365 * day, 30 * day, 365 * day, 335 * day},
		{30 * day, 30 * day, 30 * day, 20 * day},
		{3 * time.Hour, 30 * day, 3 * time.Hour, 2 * time.Hour},
		{0, 0, pki.DefaultValidity, 60 * day},
	} {
		u.Spec.Validity, c.Spec.TLS.RenewBefore = toAPI(step.validity), toAPI(step.renewBefore)
		secret, _ = planSecret(c, u, secret, ca, "", now)
		config, err := pki.UserTLS(secret.Data)
		if err != nil {
			t.Fatal(err)
		}
		if got := config.Certificates[0].Leaf.NotAfter.Sub(now); (got - step.wantValidity).Abs() > pki.Backdate {
			t.Errorf("%+v: the certificate is valid for %s", step, got)
		}
		isReissued := func(after time.Duration) bool {
			later, _ := planSecret(c, u, secret, ca, "", now.Add(after))
			return !bytes.Equal(later.Data[pki.KeyCert], secret.Data[pki.KeyCert])
		}
		if isReissued(time.Minute) || isReissued(cmp.Or(step.wantRenewal, step.wantValidity)-10*time.Minute) {
			t.Errorf("%+v: the certificate is renewed too early", step)
		}
		if step.wantRenewal != 0 && !isReissued(step.wantRenewal) {
			t.Errorf("%+v: the certificate is not renewed", step)
		}
	}
}

func TestUserLimit(t *testing.T) {
	users := []*v1alpha1.EtcdUser{newUser("a-newcomer")}
	users[0].CreationTimestamp = metav1.Now()
	for i := range v1alpha1.MaxUsers {
		u := newUser(fmt.Sprint("user-", i))
		u.CreationTimestamp, u.Status.Username = users[0].CreationTimestamp, u.Username()
		users = append(users, u)
	}
	p := &pass{cluster: &v1alpha1.EtcdCluster{}, memory: &Memory{}, result: Result{Users: map[string]Outcome{}}}
	if admitted := p.admitUsers(users); len(admitted) != v1alpha1.MaxUsers || p.result.Users["a-newcomer"].Reason != reason.TooManyUsers {
		t.Errorf("%d users are admitted, and these are not: %v", len(admitted), p.result.Users)
	}
}

// TestFailureGrace verifies that an election does not rewrite the status of all users, and that a lasting failure does.
func TestFailureGrace(t *testing.T) {
	now, u, m := time.Now(), newUser("app"), &Memory{}
	u.Status = resultForAll(ready(reason.UserReady, "")).ForUser(u, metav1.Now())
	for _, want := range []reason.Reason{reason.UserReady, reason.ClusterUnavailable} {
		p := &pass{Syncer: &Syncer{Observer: &observe.Observer{Now: func() time.Time { return now }}}, cluster: &v1alpha1.EtcdCluster{}, memory: m}
		p.reportFailure(errNoMember)
		if got := p.result.ForUser(u, metav1.Now()).Conditions[0].Reason; got != string(want) {
			t.Errorf("got %s, want %s", got, want)
		}
		now = now.Add(failureGrace)
	}
}

// TestOwnCertificatesAdvice follows the advice for a cluster with spec.tls.secretRefs.
func TestOwnCertificatesAdvice(t *testing.T) {
	_, outcome := decideEnabled(clusterSpec{enabled: true, operator: "admin"}, false)
	reissue := cure.Follow(t, advice.IssueRootCertificate).Reached(outcome.Message)
	_, outcome = decideEnabled(clusterSpec{enabled: true, operator: "root"}, false)
	reissue.Cured(outcome.Reason)

	c, u := &v1alpha1.EtcdCluster{}, newUser("app")
	c.Spec.TLS.SecretRefs = &v1alpha1.SecretReferences{}
	ca := pki.Content{pki.KeyBundle: []byte("bundle")}
	_, outcome = planSecret(c, u, nil, ca, "random", time.Now())
	recreate := cure.Follow(t, advice.UsePasswordCredentials).Reached(outcome.Message)
	u.Spec.Credentials = v1alpha1.CredentialsPassword
	_, outcome = planSecret(c, u, nil, ca, "random", time.Now())
	recreate.Cured(cmp.Or(outcome.Reason, reason.UserReady))
}
