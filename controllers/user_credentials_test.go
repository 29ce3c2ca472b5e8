//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
)

// declareUser creates an EtcdUser with the login billing, and the password in the Secret vault.
func (f *usersFixture) declareUser(name string) *v1alpha1.EtcdUser {
	return f.declareLogin(name, "billing")
}

func (f *usersFixture) declareLogin(name, login string) *v1alpha1.EtcdUser {
	u := &v1alpha1.EtcdUser{Namespace: f.cluster.Namespace, Name: name, Spec: v1alpha1.EtcdUserSpec{
		ClusterName: "demo", Credentials: v1alpha1.CredentialsPassword, Username: login, PasswordFrom: &v1alpha1.PasswordSource{SecretName: "vault"},
		Permissions: []v1alpha1.Permission{{Prefix: "/a/", Access: v1alpha1.AccessReadWrite}},
	}}
	create(f.t, u)
	return u
}

func (f *usersFixture) createVault(password, users string) {
	create(f.t, &corev1.Secret{
		Namespace: f.cluster.Namespace, Name: "vault", Annotations: map[string]string{v1alpha1.AnnotationPasswordFor: users},
		StringData: map[string]string{"password": password},
	})
}

// poll lets one poll interval pass, and reconciles.
func (f *usersFixture) poll() {
	f.clockOffset += 10 * time.Second
	f.syncUsers()
}

// wantPassword checks with which of the test's passwords billing can log in. want is empty for none.
func (f *usersFixture) wantPassword(want string) {
	f.t.Helper()
	for _, password := range []string{"first", "second"} {
		if _, err := f.root.Authenticate(f.t.Context(), "billing", password); (err == nil) != (password == want) {
			f.t.Errorf("the login with %q gives %v, but the password is %q", password, err, want)
		}
	}
}

// TestDeclaredPassword follows a password from a secret manager through its late arrival, a change, an outage of the manager, a new
// EtcdUser, and a restore of a backup with the earlier password.
func TestDeclaredPassword(t *testing.T) {
	f, ctx := newUsersFixture(t), t.Context()
	f.setAuth(v1alpha1.AuthEnabled)
	u := f.declareUser("app")
	f.syncUsers()
	f.wantUser("app", reason.PasswordUnavailable, `Waiting for Secret "vault"`)
	provide := cure.Follow(t, advice.ProvidePassword).Reached(f.readUserMessage("app"))

	f.createVault("first\n", "")
	f.poll()
	f.wantPassword("")
	allow := cure.Follow(t, advice.AllowPassword).Reached(f.readUserMessage("app"))
	runCommand(t, allow.Command())
	f.poll()
	provide.Cured(f.readUser("app"))
	allow.Cured(f.readUser("app"))
	f.wantUser("app", reason.UserReady, "ends with a line break")
	f.wantPassword("first")
	if own := f.secret(u.SecretName()).Data; string(own["username"]) != "billing" || own["password"] != nil {
		t.Errorf("the Secret has the login %q and the password %q", own["username"], own["password"])
	}
	if got, err := access.ReadCredentials(ctx, f.Observer.Live, f.cluster, "app"); got.Username != "billing" || got.Password != "first" {
		t.Errorf("the plugin gets %+v, %v", got, err)
	}

	remove(t, f.secret("vault"))
	f.restartUserController()
	f.poll()
	f.wantUser("app", reason.PasswordUnavailable, "The earlier password stays valid")
	f.wantPassword("first")
	f.createVault("second", "app")
	f.poll()
	f.wantPassword("second")

	remove(t, u)
	u = f.declareUser("app")
	f.syncUsers()
	f.wantUser("app", reason.UserReady)
	f.wantPassword("second")

	remove(t, f.secret("vault"))
	f.restoreBackupWithFirstPassword()
	f.wantPassword("")
	c := getCluster(t, f.cluster)
	wantCondition(t, c.Status.Conditions, v1alpha1.ConditionAuthReady, metav1.ConditionTrue, string(reason.AuthEnabled))
	if c.Status.Record.Auth.ClusterID != c.Status.ClusterID {
		t.Errorf("the missing Secret holds up the restored cluster: %+v", c.Status.Record.Auth)
	}
	f.createVault("second", "app")
	f.poll()
	f.wantPassword("second")

	remove(t, u)
	f.syncUsers()
	if f.wantPassword(""); slices.Contains(f.listRoles(), "quorate-user:billing") {
		t.Error("the role of a deleted user is left")
	}
}

// TestGeneratedPasswordIsReplaced verifies that a user keeps its generated password until the declared one arrives.
func TestGeneratedPasswordIsReplaced(t *testing.T) {
	f := newUsersFixture(t)
	f.setAuth(v1alpha1.AuthEnabled)
	u := f.addUser("app", v1alpha1.CredentialsPassword)
	f.syncUsers()

	f.updateUser(u, func() { u.Spec.PasswordFrom = &v1alpha1.PasswordSource{SecretName: "vault"} })
	f.syncUsers()
	f.wantUser("app", reason.PasswordUnavailable)
	generated := f.secret(u.SecretName())
	f.wantAccess(generated, "a")

	f.createVault("first", "app")
	f.poll()
	f.must(f.root.Authenticate(t.Context(), u.Username(), "first"))
	if left := f.secret(u.SecretName()).Data["password"]; left != nil {
		t.Error("the Secret still has a password")
	}
}

// restoreBackupWithFirstPassword replaces etcd with one of another ID, in which Quorate once created the user billing.
func (f *usersFixture) restoreBackupWithFirstPassword() {
	_ = f.root.Close()
	f.server.Close()
	c := getCluster(f.t, f.cluster)
	c.Status.ClusterID = f.startEtcd().String()
	f.must(f.root.RoleAdd(f.t.Context(), "quorate-user:billing"))
	f.must(f.root.UserAdd(f.t.Context(), "billing", "first"))
	f.must(f.root.UserGrantRole(f.t.Context(), "billing", "quorate-user:billing"))
	updateStatus(f.t, c)
	f.syncUsers()
}

// TestUsernameTaken verifies that an EtcdUser takes over neither an imported user nor that of another EtcdUser.
func TestUsernameTaken(t *testing.T) {
	f, ctx := newUsersFixture(t), t.Context()
	f.must(f.root.UserAdd(ctx, "billing", "first"))
	f.setAuth(v1alpha1.AuthEnabled)
	f.createVault("second", "older,younger")
	older := f.declareUser("older")
	f.syncUsers()
	f.wantUser("older", reason.UsernameTaken, "that Quorate did not create")
	remove(t, older)
	f.syncUsers()
	f.wantPassword("first")

	younger := f.declareUser("younger")
	f.syncUsers()
	replace := cure.Follow(t, advice.ReplaceForeignUser).Reached(f.readUserMessage("younger"))
	if want := "etcdctl demo -- user delete billing"; !strings.HasSuffix(replace.Command(), want) {
		t.Errorf("the advice is %q, want %q", replace.Command(), want)
	}
	f.must(f.root.UserDelete(ctx, "billing"))
	f.syncUsers()
	replace.Cured(f.readUser("younger"))

	rival := f.declareUser("rival")
	f.updateUser(rival, func() { rival.Spec.Permissions[0].Prefix = "/b/" })
	f.syncUsers()
	f.wantUser("rival", reason.UsernameTaken, `"younger"`)
	login := f.secret(younger.SecretName())
	login.Data["password"] = []byte("second")
	f.wantAccess(login, "a")

	rename := cure.Follow(t, advice.ChooseUsername).Reached(f.readUserMessage("rival"))
	remove(t, rival)
	f.declareLogin("rival", "rival")
	f.syncUsers()
	share := cure.Follow(t, advice.SharePassword).Reached(f.readUserMessage("rival"))
	vault := f.secret("vault")
	vault.Annotations[v1alpha1.AnnotationPasswordFor] += ",rival"
	update(t, vault)
	f.poll()
	rename.Cured(f.readUser("rival"))
	share.Cured(f.readUser("rival"))
}

// TestSuspension verifies that a suspended user keeps its Secret and keeps authentication on, and that the advice resumes it.
func TestSuspension(t *testing.T) {
	f := newUsersFixture(t)
	f.setAuth(v1alpha1.AuthEnabled)
	u := f.addUser("app", v1alpha1.CredentialsCertificate)
	f.syncUsers()
	issued := f.secret(u.SecretName())

	f.updateUser(u, func() { u.Spec.Suspend = true })
	for _, mode := range []v1alpha1.AuthMode{v1alpha1.AuthDisabled, v1alpha1.AuthEnabled} {
		f.setAuth(mode)
		f.syncUsers()
		f.wantUser("app", reason.UserSuspended)
		f.wantAccess(issued, "")
	}

	resume := cure.Follow(t, advice.ResumeUser).Reached(f.readUserMessage("app"))
	runCommand(t, resume.Command())
	f.syncUsers()
	resume.Cured(f.readUser("app"))
	f.wantAccess(issued, "a")
}
