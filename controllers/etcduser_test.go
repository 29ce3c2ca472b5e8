//go:build envtest

package controllers

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/tier"
)

// TestUserLifecycle turns authentication on, removes the shared client and a user, and turns it off.
func TestUserLifecycle(t *testing.T) {
	tier.Declare(t, 7*tier.Seconds, tier.MainPath)
	f := newUsersFixture(t)
	app, shared := f.addUser("app", v1alpha1.CredentialsCertificate), f.secret("demo-client-tls")
	if delay := f.syncUsers(); delay != 0 {
		t.Errorf("a cluster without spec.auth is polled after %s", delay)
	}
	f.wantUser("app", reason.AuthDisabled)
	enable := cure.Follow(t, advice.EnableAuth).Reached(f.readUserMessage("app"))
	wantNotFound[corev1.Secret](t, keyIn(app, app.SecretName()))

	runCommand(t, enable.Command())
	f.wantClusterReady(metav1.ConditionFalse, reason.ReconcilingUsers)
	writer, failure := f.dialWith(shared), make(chan error)
	writing, stop := context.WithCancel(t.Context())
	go func() {
		var err error
		for err == nil && writing.Err() == nil {
			_, err = writer.Put(t.Context(), "/b/key", "")
			if err != nil && strings.Contains(err.Error(), "revision of auth store is old") {
				err = nil // A client has to retry this.
			}
		}
		failure <- err
	}()
	f.syncUsers()
	stop()
	f.must(nil, <-failure)
	f.must(writer.Compact(t.Context(), 2))
	f.wantClusterReady(metav1.ConditionTrue, reason.Steady)
	f.wantUser("app", reason.UserReady)
	enable.Cured(f.readUser("app"))
	first := f.secret(app.SecretName())
	f.wantAccess(first, "a")

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth.SharedClient = v1alpha1.SharedClientDenied })
	remove(t, app)
	app = f.addUser("app", v1alpha1.CredentialsPassword)
	f.syncUsers()
	f.wantAccess(shared, "")
	f.wantAccess(first, "")
	f.wantAccess(f.secret(app.SecretName()), "a")

	f.setAuth(v1alpha1.AuthDisabled)
	f.uncachedUser = "app"
	f.syncUsers()
	f.wantAccess(f.secret(app.SecretName()), "a")
	f.uncachedUser = ""
	f.syncUsers()
	f.wantClusterReady(metav1.ConditionFalse, reason.UsersExist)
	f.wantWrites(t, 0, "a diagnosis of the other controller", func() { f.settle(t, f.cluster); f.syncUsers() })
	_, observed := f.observeCluster()
	deletion := cure.Follow(t, advice.DeleteEtcdUsers).Reached(message.New(observed.Observation.Auth.Message, observed.Observation.Auth.Advice...))
	runCommand(t, deletion.Command())
	f.syncUsers()
	f.wantAccess(first, "ab")
	f.wantClusterReady(metav1.ConditionTrue, reason.Steady)
	status := getCluster(t, f.cluster).Status
	deletion.Cured(readCondition(status.Conditions, v1alpha1.ConditionReady))
	if slices.ContainsFunc(status.Diagnoses, func(d v1alpha1.Diagnosis) bool { return d.Condition == v1alpha1.ConditionAuthReady }) {
		t.Errorf("the diagnoses are still %+v", status.Diagnoses)
	}

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth = nil })
	f.syncUsers()
	if s := getCluster(t, f.cluster).Status; s.Auth != nil || meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAuthReady) != nil || s.ClusterID == "" {
		t.Errorf("without spec.auth, the status is %+v", s)
	}
}

// TestUnmanagedAuthStaysOn verifies that only the mode Disabled turns authentication off. It also verifies that the
// writers of status.record keep each other's fields.
func TestUnmanagedAuthStaysOn(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes several seconds")
	}
	f := newUsersFixture(t)
	for _, auth := range []*v1alpha1.Auth{nil, {}, {Mode: v1alpha1.AuthUnmanaged}} {
		f.setAuth(v1alpha1.AuthEnabled)
		f.syncUsers()
		want := f.settle(t, f.cluster).Status.Record
		if want.Auth.ClusterID == "" || want.Intent == nil {
			t.Fatalf("status.record is %+v", want)
		}
		f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Auth = auth })
		if f.syncUsers(); !f.server.Server.AuthStore().IsAuthEnabled() {
			t.Errorf("spec.auth %+v turns authentication off", auth)
		}
		want.Auth = v1alpha1.AuthRecord{}
		if got := getCluster(t, f.cluster).Status.Record; !equality.Semantic.DeepEqual(got, want) {
			t.Errorf("with spec.auth %+v, status.record is %+v, want %+v", auth, got, want)
		}
	}
}

// TestUserDrift verifies that manual changes and a new timeline are repaired, unless the cluster must be left alone.
func TestUserDrift(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes several seconds")
	}
	f, ctx := newUsersFixture(t), t.Context()
	f.must(f.root.UserAdd(ctx, "root", "kept"))
	f.setAuth(v1alpha1.AuthEnabled)
	one, two := f.addUser("one", v1alpha1.CredentialsPassword).Username(), f.addUser("two", v1alpha1.CredentialsPassword).Username()
	f.syncUsers()
	first, second := f.secret("demo-user-one"), f.secret("demo-user-two")
	f.must(f.root.UserAdd(ctx, "quorate-manual", "kept"))
	f.must(f.root.UserChangePassword(ctx, one, "other"))
	f.must(f.root.RoleGrantPermission(ctx, one, "/a/", "/c", clientv3.PermissionType(clientv3.PermReadWrite)))
	f.must(f.root.UserDelete(ctx, two))
	f.must(f.root.UserAddWithOptions(ctx, two, "", &clientv3.UserAddOptions{NoPassword: true}))
	f.must(f.root.RoleDelete(ctx, two))
	f.must(f.root.AuthDisable(ctx))

	for name, change := range map[string]func(*v1alpha1.EtcdCluster){
		"paused":     func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = true },
		"hibernated": func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = true },
	} {
		f.updateCluster(change)
		if f.syncUsers() != 0 || f.server.Server.AuthStore().IsAuthEnabled() {
			t.Fatalf("a %s cluster is polled or changed", name)
		}
		f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Paused, c.Spec.Hibernated = false, false })
	}
	f.users.Observer.Self = "system/b"
	if f.syncUsers() != 0 || f.server.Server.AuthStore().IsAuthEnabled() {
		t.Fatal("a cluster of another operator is polled or changed")
	}
	f.users.Observer.Self = f.cluster.Status.Operator
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { assignTo(c, "system/mistyped") }) // That must not stop the repairs.
	f.syncUsers()
	f.wantAccess(first, "a")
	f.must(f.root.UserGrantRole(ctx, two, "root"))
	f.syncUsers()
	f.wantAccess(second, "a")
	f.must(f.root.Authenticate(ctx, "root", "kept"))
	f.must(f.root.Authenticate(ctx, "quorate-manual", "kept"))

	// A restore brings data without authentication, while the spec already waits to turn it off.
	f.setAuth(v1alpha1.AuthDisabled)
	_ = f.root.Close()
	f.server.Close()
	c := getCluster(t, f.cluster)
	c.Status.ClusterID = f.startEtcd().String()
	updateStatus(t, c)
	f.syncUsers()
	f.wantAccess(first, "a")
	if auth := getCluster(t, c).Status.Record.Auth; auth.ClusterID != c.Status.ClusterID {
		t.Errorf("the status is %+v", auth)
	}

	for _, letter := range []string{"x", "y", "z", "w"} {
		f.must(f.root.RoleAdd(ctx, strings.Repeat(letter, 25<<10)))
	}
	f.syncUsers()
	f.wantUser("one", reason.TooManyUsers, "96 KiB")
	cleanUp := cure.Follow(t, advice.DeleteUnusedAccounts).Reached(f.readUserMessage("one"))
	for _, letter := range []string{"x", "y", "z", "w"} {
		f.must(f.root.RoleDelete(ctx, strings.Repeat(letter, 25<<10)))
	}
	f.clockOffset += time.Minute
	f.syncUsers()
	cleanUp.Cured(f.readUser("one"))
}

// TestUserSecretProblems verifies that a Secret with a problem affects only its user, and delays a CA rotation.
func TestUserSecretProblems(t *testing.T) {
	f := newUsersFixture(t)
	f.setAuth(v1alpha1.AuthEnabled)
	foreign := &corev1.Secret{Namespace: f.cluster.Namespace, Name: "demo-user-taken"}
	create(t, foreign)
	taken, app := f.addUser("taken", v1alpha1.CredentialsCertificate), f.addUser("app", v1alpha1.CredentialsPassword)
	f.syncUsers()
	f.wantUser("taken", reason.NameTaken, foreign.Name)
	f.wantClusterReady(metav1.ConditionTrue, reason.Steady)
	if _, err := f.root.RoleGet(t.Context(), taken.Username()); err == nil || f.secret(foreign.Name).ResourceVersion != foreign.ResourceVersion {
		t.Error("a refused user has changed etcd or the Secret")
	}

	deleted := f.secret(app.SecretName())
	free := cure.Follow(t, advice.FreeName).Reached(f.readUserMessage("taken"))
	runCommand(t, free.Command())
	remove(t, deleted)
	for range 2 {
		f.clockOffset += 10 * time.Second
		f.syncUsers()
	}
	free.Cured(f.readUser("taken"))
	issued := f.secret(app.SecretName())
	if _, err := f.root.Authenticate(t.Context(), app.Username(), string(deleted.Data["password"])); err == nil {
		t.Error("the password of a deleted Secret still works")
	}

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Annotations = map[string]string{v1alpha1.AnnotationRotateCA: "1"} })
	f.mustRunAction(action.RotateAuthorities{Name: "1", From: state.RotationNotStarted})
	f.settle(t, f.cluster)
	get(t, client.ObjectKeyFromObject(app), app)
	app.Spec.Permissions[0].Prefix = "/b/"
	update(t, app)
	f.beforeWrite = func(verb string, _ runtime.Object) error { return map[string]error{"update": errNoLimits}[verb] }
	f.syncUsers()
	f.wantUser("app", reason.SecretRejected, "limits are required")
	allow := cure.Follow(t, advice.AllowRequest).Reached(f.readUserMessage("app"))
	f.wantAccess(issued, "b")
	if _, observed := f.observeCluster(); !observed.Observation.Auth.SecretsOutdated {
		t.Error("the rotation does not wait")
	}
	f.beforeWrite, f.clockOffset = nil, time.Minute
	f.syncUsers()
	allow.Cured(f.readUser("app"))
	_, observed := f.observeCluster()
	if cas := bytes.Count(f.secret(issued.Name).Data["ca.crt"], []byte("BEGIN")); cas != 2 || observed.Observation.Auth.SecretsOutdated {
		t.Errorf("the Secret has %d CAs, and the planner sees %+v", cas, observed.Observation.Auth)
	}

	f.clockOffset = 61 * 24 * time.Hour
	f.syncUsers()
	renewed := f.secret(issued.Name).Data
	if bytes.Equal(renewed["tls.crt"], issued.Data["tls.crt"]) || !bytes.Equal(renewed["password"], issued.Data["password"]) {
		t.Error("a renewal must replace the certificate and keep the password")
	}

	remove(t, f.cluster)
	f.syncUsers()
	f.wantUser("app", reason.ClusterNotFound, `"demo"`)
}

// TestHundredUsers runs the controller with its cache and watches, and then counts its requests at rest.
func TestHundredUsers(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes several seconds")
	}
	f, budget := newUsersFixture(t), NewCacheBudget()
	mgr, err := ctrl.NewManager(testEnv.Config, ctrl.Options{
		Scheme: apiServer.Scheme(), Cache: CacheOptions([]string{f.cluster.Namespace}, budget), NewCache: objectcache.New,
		Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: new(true)},
	})
	f.must(nil, err)
	operator := &EtcdClusterReconciler{Operator: f.Operator}
	operator.Client, operator.CacheBudget = mgr.GetClient(), budget
	operator.clusters.of(f.cluster)
	f.must(nil, operator.NewUserReconciler().SetupWithManager(mgr))
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan error, 1)
	go func() { stopped <- mgr.Start(ctx) }()

	start := time.Now()
	f.setAuth(v1alpha1.AuthEnabled)
	for i := range 100 {
		f.addUser(fmt.Sprint("user-", i), v1alpha1.CredentialsCertificate)
	}
	eventually(t, time.Minute, func() error {
		users := &v1alpha1.EtcdUserList{}
		listInto(t, users, client.InNamespace(f.cluster.Namespace))
		if i := slices.IndexFunc(users.Items, func(u v1alpha1.EtcdUser) bool { return u.Status.Username == "" }); i >= 0 {
			return fmt.Errorf("%s has %+v", users.Items[i].Name, users.Items[i].Status)
		}
		return nil
	})
	t.Logf("ready after %s", time.Since(start))
	stop()
	f.must(nil, <-stopped)

	f.syncUsers()
	f.settle(t, f.cluster)
	f.restartUserController()
	f.wantWrites(t, 0, "a restart", func() { f.syncUsers(); f.settle(t, f.cluster) })
	f.addUser("last", v1alpha1.CredentialsPassword) // The controller's own changes cause no verification.
	f.syncUsers()
	reads, index := 0, f.server.Server.CommittedIndex()
	f.Observer.Live = interceptor.NewClient(apiServer, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			reads++
			return c.Get(ctx, key, o)
		},
	})
	f.clockOffset += 10 * time.Second
	f.wantWrites(t, 0, "a poll", func() { f.syncUsers() })
	if entries := f.server.Server.CommittedIndex() - index; reads != 1 || entries != 0 {
		t.Errorf("a poll caused %d reads from Kubernetes, and %d entries in etcd's log", reads, entries)
	}
}

// TestWildcardWarning verifies that the status of a user warns of a prefix that is meant as a pattern.
func TestWildcardWarning(t *testing.T) {
	if testing.Short() {
		t.Skip("starts etcd")
	}
	f := newUsersFixture(t)
	app := f.addUser("app", v1alpha1.CredentialsCertificate)
	app.Spec.Permissions = append(app.Spec.Permissions, v1alpha1.Permission{Prefix: "/config/*", Access: v1alpha1.AccessRead})
	update(t, app)
	f.setAuth(v1alpha1.AuthEnabled)
	f.syncUsers()
	f.wantUser("app", reason.UserReady, `* is no wildcard: the prefix "/config/*"`)
	correct := cure.Follow(t, advice.RemoveWildcard).Reached(f.readUserMessage("app"))
	runCommand(t, correct.Command("PREFIX", "/b/"))
	f.syncUsers()
	correct.Cured(f.readUser("app"))
	if m := f.readUserMessage("app"); len(m.Advice) > 0 {
		t.Errorf("the message is still: %s", m)
	}
}
