//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestUsers verifies on each etcd minor version that an EtcdUser has exactly its permissions, with a certificate or a
// password, and that manual changes in etcd are reverted.
func TestUsers(t *testing.T) {
	tier.Declare(t, 87*tier.Seconds, tier.OlderLines)
	t.Parallel()
	for _, version := range []string{version35, version36, etcdVersion} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			c := newNamespace(t).createCluster("demo", 1, withVersion(version), withAuth(v1alpha1.AuthEnabled))
			c.create(c.newEtcdUser("app", v1alpha1.CredentialsCertificate, "/clients/"))
			orders := c.newEtcdUser("orders", v1alpha1.CredentialsPassword, "/orders/")
			orders.Spec.Permissions = append(orders.Spec.Permissions,
				v1alpha1.Permission{Prefix: "/prices/", Access: v1alpha1.AccessRead}, v1alpha1.Permission{Prefix: "/audit/", Access: v1alpha1.AccessWrite})
			admin := c.newEtcdUser("admin", v1alpha1.CredentialsCertificate)
			admin.Spec.Admin = true
			c.create(orders, admin)
			c.waitForReady()
			appClient, ordersClient, adminClient := c.waitForUser("app").dial(0), c.waitForUser("orders").dial(0), c.waitForUser("admin").dial(0)

			waitForAccess(t, appClient, "/clients/1", "/orders/1")
			waitForAccess(t, ordersClient, "/orders/1", "/orders-old")
			waitForAccess(t, ordersClient, "/audit/1", "/audit/1")
			must(t, errorOf(ordersClient.Get(callContext(t), "/prices/", clientv3.WithPrefix())))
			must(t, checkDenied(errorOf(ordersClient.Put(callContext(t), "/prices/1", ""))))
			assertConfined(t, appClient, "/clients/", adminClient)
			assertConfined(t, ordersClient, "/orders/", adminClient)
			must(t, errorOf(adminClient.Compact(callContext(t), c.revision())))

			c.testUserDrift(adminClient)

			sharedClient := c.client()
			c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Auth.SharedClient = v1alpha1.SharedClientDenied })
			waitForAccess(t, sharedClient, "", "/clients/1")
			c.waitForReady()
			waitForAccess(t, appClient, "/clients/1", "/orders/1")
		})
	}
}

// assertConfined checks what etcd allows a user with a prefix, apart from reading and writing keys.
func assertConfined(t *testing.T, user *clientv3.Client, prefix string, admin *clientv3.Client) {
	t.Helper()
	ctx := callContext(t)
	must(t, errorOf(user.MemberList(ctx)))
	maintenance := etcdserverpb.NewMaintenanceClient(user.ActiveConnection())
	status, err := maintenance.Status(ctx, &etcdserverpb.StatusRequest{})
	must(t, err)
	lease, err := admin.Grant(ctx, 600)
	must(t, err)
	must(t, errorOf(admin.Put(ctx, "/other/lock", "", clientv3.WithLease(lease.ID))))
	alarm := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: status.Header.MemberId, Alarm: etcdserverpb.AlarmType_NOSPACE}
	watch := <-user.Watch(ctx, "/other/", clientv3.WithPrefix())
	for request, err := range map[string]error{
		"watch other keys":               watch.Err(),
		"raise an alarm":                 errorOf(maintenance.Alarm(ctx, alarm)),
		"compact":                        errorOf(user.Compact(ctx, status.Header.Revision)),
		"add a role":                     errorOf(user.RoleAdd(ctx, "mine")),
		"use another user's lease":       errorOf(user.Put(ctx, prefix+"lock", "", clientv3.WithLease(lease.ID))),
		"list the keys of another lease": errorOf(user.TimeToLive(ctx, lease.ID, clientv3.WithAttachedKeys())),
		"revoke another user's lease":    errorOf(user.Revoke(ctx, lease.ID)),
	} {
		if err := checkDenied(err); err != nil {
			t.Errorf("the user of %s tries to %s: %v", prefix, request, err)
		}
	}
}

// testUserDrift changes etcd manually. Quorate repairs its own users and keeps the others.
func (c *cluster) testUserDrift(admin *clientv3.Client) {
	t, app, orders := c.t, c.waitForUser("app"), c.waitForUser("orders")
	appClient, role, ctx := app.dial(0), app.object.Status.Username, callContext(t)
	must(t, errorOf(admin.UserAddWithOptions(ctx, "manual", "", &clientv3.UserAddOptions{NoPassword: true})))
	must(t, errorOf(admin.RoleGrantPermission(ctx, role, "/orders/", rangeEnd("/orders/"), clientv3.PermissionType(clientv3.PermRead))))
	must(t, errorOf(admin.RoleRevokePermission(ctx, role, "/clients/", rangeEnd("/clients/"))))
	must(t, errorOf(admin.UserGrantRole(ctx, role, "root")))
	must(t, errorOf(admin.UserDelete(ctx, orders.object.Status.Username)))
	waitForAccess(t, appClient, "/clients/1", "/orders/1")
	waitForAccess(t, orders.dial(0), "/orders/1", "/clients/1") // with the same password

	eventually(t, shortTimeout, "authentication is turned off", func(ctx context.Context) error { return errorOf(admin.AuthDisable(ctx)) })
	waitForAccess(t, appClient, "/clients/1", "/orders/1")
	must(t, errorOf(admin.UserGet(callContext(t), "manual")))
}

// TestUsersRefused verifies that bad input is refused by name and changes nothing, and that an EtcdUser becomes ready
// when the cause is fixed.
func TestUsersRefused(t *testing.T) {
	tier.Declare(t, 18*tier.Seconds)
	t.Parallel()
	c := &cluster{newNamespace(t), "demo"}
	assertContains(t, fmt.Sprint(testEnv.Create(callContext(t), c.newEtcdUser("empty", v1alpha1.CredentialsCertificate, ""))), "prefix must not be empty")

	foreign := &corev1.Secret{Name: "demo-user-taken", StringData: map[string]string{"owner": "another application"}}
	taken := c.newEtcdUser("taken", v1alpha1.CredentialsCertificate, "/taken/")
	c.create(foreign, taken, c.newEtcdUser("root", v1alpha1.CredentialsCertificate, "/root/"))
	c.waitForUserReason("root", "ClusterNotFound", "demo")
	c.createReadyCluster("demo", 1)
	c.waitForUserReason("root", reason.AuthDisabled, "spec.auth.mode")
	if out := kubectl(t, "-n", c.namespace.name, "get", "secret", "demo-user-root", "--ignore-not-found"); strings.Contains(out, "demo-user-root") {
		t.Error("a certificate was issued while it gives access to all keys")
	}

	c.update(withAuth(v1alpha1.AuthEnabled))
	root := c.waitForUser("root") // this name gives no privileges
	rootClient := root.dial(0)
	waitForAccess(t, rootClient, "/root/1", "/taken/1")
	c.waitForUserReason("taken", reason.NameTaken, foreign.Name)
	c.waitForReady()
	version := foreign.ResourceVersion
	if c.read(foreign.Name, foreign); foreign.ResourceVersion != version {
		t.Errorf("Secret %s was changed", foreign.Name)
	}
	c.remove(foreign)
	c.waitForUser("taken")

	c.update(withAuth(v1alpha1.AuthDisabled))
	c.waitForCondition(v1alpha1.ConditionAuthReady, metav1.ConditionFalse, string(reason.UsersExist))
	waitForAccess(t, rootClient, "/root/1", "/taken/1")
	c.remove(taken)
	c.remove(root.object)
	waitForAccess(t, rootClient, "/taken/1", "")
	c.waitForReady()
}

// TestUserDeleted verifies that deleting an EtcdUser or one of its permissions ends the affected watches on every member,
// and no others. An EtcdUser of the same name does not make the old certificate work again.
func TestUserDeleted(t *testing.T) {
	tier.Declare(t, 9*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 3, withAuth(v1alpha1.AuthEnabled))
	c.create(c.newEtcdUser("certificate", v1alpha1.CredentialsCertificate, "/a/"), c.newEtcdUser("password", v1alpha1.CredentialsPassword, "/a/"),
		c.newEtcdUser("stays", v1alpha1.CredentialsCertificate, "/a/", "/b/"))
	certificate, password, stays := c.waitForUser("certificate"), c.waitForUser("password"), c.waitForUser("stays")
	c.waitForReady()
	before, admin, keys := c.identities(), c.client(), c.writeKeysWith(certificate.dial(0), "/a/kept", 3)
	allowedWatch := openWatch(t, stays.dial(0), "/a/1")
	revokedWatches := []clientv3.WatchChan{openWatch(t, password.dial(0), "/a/1")}
	for ordinal := range 3 {
		revokedWatches = append(revokedWatches, openWatch(t, certificate.dial(ordinal), "/a/1"))
	}

	c.remove(certificate.object)
	c.remove(password.object)
	c.waitForManagedUsers(stays)
	must(t, errorOf(admin.Put(callContext(t), "/a/1", "secret")))
	for i, watch := range revokedWatches {
		if watchDelivers(t, watch, "secret") {
			t.Errorf("watch %d delivered a value that was written after its user was deleted", i)
		}
	}
	c.waitForDeletion(certificate.secret)

	narrowedWatch := openWatch(t, stays.dial(1), "/b/1")
	stays.keepFirstPermission()
	waitForWatchEnd(t, narrowedWatch)

	c.create(c.newEtcdUser("certificate", v1alpha1.CredentialsCertificate, "/a/"))
	successor := c.waitForUser("certificate")
	keys.verifyWith(successor.dial(0))
	waitForAccess(t, certificate.dial(0), "", "/a/1")
	c.waitForReady()
	must(t, errorOf(admin.Put(callContext(t), "/a/1", "last")))
	if !watchDelivers(t, allowedWatch, "last") {
		t.Error("a watch that is still allowed has ended")
	}
	c.assertUnchanged(before)
}

// waitForManagedUsers waits until etcd has the users and roles of exactly these EtcdUsers.
func (c *cluster) waitForManagedUsers(users ...*issuedUser) {
	c.t.Helper()
	var want []string
	for _, u := range users {
		want = append(want, u.object.Status.Username)
	}
	slices.Sort(want)
	etcd := c.client()
	eventually(c.t, mediumTimeout, fmt.Sprintf("etcd has the users and roles %v", want), func(ctx context.Context) error {
		userList, userErr := etcd.UserList(ctx)
		roleList, roleErr := etcd.RoleList(ctx)
		if err := errors.Join(userErr, roleErr); err != nil {
			return err
		}
		for _, names := range [][]string{userList.Users, roleList.Roles} {
			names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, "quorate-") })
			if slices.Sort(names); !slices.Equal(names, want) {
				return fmt.Errorf("it has %v", names)
			}
		}
		return nil
	})
}

// TestUsersAfterRestore verifies that users match the EtcdUsers after the restore of a backup that has other users, and
// of one without authentication. A deleted user that keeps trying never gets a write through the client Service,
// and cannot add a user through the pod. The status names an unmanaged root user that a backup brings back.
func TestUsersAfterRestore(t *testing.T) {
	tier.Declare(t, 46*tier.Seconds, tier.ManageUsers)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1)
	c.create(newBackupPVC(), newPVCStore())
	keys := c.writeKeys("/a/kept", 3)
	c.createBackup("no-auth", pvcStore).waitForComplete()
	c.update(withAuth(v1alpha1.AuthEnabled))
	c.create(c.newEtcdUser("narrowed", v1alpha1.CredentialsCertificate, "/a/", "/b/"), c.newEtcdUser("deleted", v1alpha1.CredentialsCertificate, "/b/"))
	narrowed, deleted := c.waitForUser("narrowed"), c.waitForUser("deleted")
	intruder := &writer{c, "intruder", "/b/intruder"}
	pod := c.newClientPod(intruder.pod, "--pause=100ms", "writer", intruder.keyPrefix)
	pod.Spec.Volumes[0].Secret.SecretName = "copied"
	c.create(&corev1.Secret{Name: "copied", Data: deleted.secret.Data}, pod)
	intruder.waitForWrites(1)
	admin := c.client()
	must(t, errorOf(admin.UserAdd(callContext(t), "former-admin", "password")))
	must(t, errorOf(admin.UserGrantRole(callContext(t), "former-admin", "root")))
	c.createBackup("old-users", pvcStore).waitForComplete()
	must(t, errorOf(admin.UserDelete(callContext(t), "former-admin")))

	c.remove(deleted.object)
	narrowed.keepFirstPermission()
	c.create(c.newEtcdUser("added", v1alpha1.CredentialsPassword, "/a/"))
	added := c.waitForUser("added")
	c.waitForManagedUsers(narrowed, added)
	ackedBefore := intruder.waitForDenial()
	defer deleted.keepTryingPod(0)()

	for _, backupName := range []string{"old-users", "no-auth"} {
		c.createRestore(backupName, backupName).waitForComplete()
		c.waitForReady()
		c.waitForManagedUsers(narrowed, added)
		waitForAccess(t, narrowed.dial(0), "/a/1", "/b/1")
		keys.verifyWith(added.dial(0))
		if got := c.object().Status.Auth.UnmanagedRootUsers; !slices.Equal(got, map[string][]string{"old-users": {"former-admin"}}[backupName]) {
			t.Errorf("the unmanaged root users are %q after the restore of %s", got, backupName)
		}
		if acked := intruder.waitForDenial(); acked != ackedBefore {
			t.Fatalf("a deleted user wrote %d keys after the restore of %s", acked-ackedBefore, backupName)
		}
	}
}

// waitForDenial waits until etcd denies another write, and returns the number of acknowledged writes.
func (w *writer) waitForDenial() (acked int) {
	w.c.t.Helper()
	before, err := w.c.podLog(callContext(w.c.t), w.pod)
	must(w.c.t, err)
	eventually(w.c.t, mediumTimeout, w.pod+" is denied", func(ctx context.Context) error {
		log, err := w.c.podLog(ctx, w.pod)
		if err == nil && !strings.Contains(strings.TrimPrefix(log, before), "permission denied") {
			return fmt.Errorf("its log ends with %q", log[max(0, len(log)-200):])
		}
		acked = strings.Count(log, "acked ")
		return err
	})
	return acked
}
