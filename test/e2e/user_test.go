//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// withAuth sets spec.auth.mode.
func withAuth(mode v1alpha1.AuthMode) clusterOption {
	return func(o *v1alpha1.EtcdCluster) { o.Spec.Auth = &v1alpha1.Auth{Mode: mode} }
}

// newEtcdUser returns an EtcdUser that can read and write the keys with the prefixes.
func (c *cluster) newEtcdUser(name string, credentials v1alpha1.Credentials, prefixes ...string) *v1alpha1.EtcdUser {
	u := &v1alpha1.EtcdUser{
		Name: name, Namespace: c.namespace.name,
		Spec: v1alpha1.EtcdUserSpec{ClusterName: c.name, Credentials: credentials},
	}
	for _, prefix := range prefixes {
		u.Spec.Permissions = append(u.Spec.Permissions, v1alpha1.Permission{Prefix: prefix, Access: v1alpha1.AccessReadWrite})
	}
	return u
}

// applyText applies manifests with kubectl, which rejects unknown fields.
func (ns *namespace) applyText(manifests string) {
	ns.t.Helper()
	file := filepath.Join(ns.t.TempDir(), "manifests.yaml")
	must(ns.t, os.WriteFile(file, []byte(manifests), 0o600))
	kubectl(ns.t, "-n", ns.name, "apply", "-f", file)
}

// waitForUserReason waits until Ready of the EtcdUser's current generation has the reason, and a message with the phrase.
func (ns *namespace) waitForUserReason(name string, want reason.Reason, phrase string) (u *v1alpha1.EtcdUser) {
	ns.t.Helper()
	eventually(ns.t, longTimeout, fmt.Sprintf("EtcdUser %s says %s and %q", name, want, phrase), func(ctx context.Context) error {
		u = &v1alpha1.EtcdUser{}
		if err := testEnv.Get(ctx, ns.key(name), u); err != nil {
			return err
		}
		ready := meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady)
		if ready == nil || ready.ObservedGeneration != u.Generation || ready.Reason != string(want) || !strings.Contains(ready.Message, phrase) {
			return errors.New(formatConditions(u.Status.Conditions))
		}
		return nil
	})
	return u
}

// issuedUser holds the credentials of an EtcdUser as an application does: it keeps them after the EtcdUser is deleted.
type issuedUser struct {
	c      *cluster
	object *v1alpha1.EtcdUser
	secret *corev1.Secret
}

// waitForUser waits until the EtcdUser is ready, and reads its Secret.
func (c *cluster) waitForUser(name string) *issuedUser {
	c.t.Helper()
	u := &issuedUser{c, c.waitForUserReason(name, reason.UserReady, ""), &corev1.Secret{}}
	c.read(c.name+"-user-"+name, u.secret)
	return u
}

func (u *issuedUser) login() (username, password string) {
	return string(u.secret.Data["username"]), string(u.secret.Data["password"])
}

// dial returns a client of one member with the user's credentials.
func (u *issuedUser) dial(ordinal int) (etcd *clientv3.Client) {
	u.c.t.Helper()
	tlsConfig, err := tlsConfigFromSecret(u.secret)
	must(u.c.t, err)
	tlsConfig.ServerName = u.c.serviceHost()
	config := newClientConfig(u.c.portForward(u.c.memberName(ordinal), clientPort), tlsConfig)
	config.Username, config.Password = u.login()
	eventually(u.c.t, mediumTimeout, u.object.Name+" connects", func(context.Context) (err error) {
		etcd, err = clientv3.New(config)
		return err
	})
	u.c.t.Cleanup(func() { _ = etcd.Close() })
	return etcd
}

// keepFirstPermission removes the user's other permissions. It does not wait.
func (u *issuedUser) keepFirstPermission() {
	u.c.t.Helper()
	updateObject(u.c.namespace, u.object.Name, &v1alpha1.EtcdUser{}, func(o *v1alpha1.EtcdUser) { o.Spec.Permissions = o.Spec.Permissions[:1] })
}

// errorOf discards the response of a request.
func errorOf[T any](_ T, err error) error { return err }

// checkDenied returns an error unless etcd refused a request for lack of permission.
func checkDenied(err error) error {
	if err == nil {
		return errors.New("etcd allowed it")
	}
	if strings.Contains(err.Error(), "permission denied") { // etcd 3.5 has no error code for some of these
		return nil
	}
	return err
}

// waitForAccess waits until the client can write one key, and is denied the other. An empty key is not checked.
func waitForAccess(t testing.TB, etcd *clientv3.Client, allowedKey, deniedKey string) {
	t.Helper()
	eventually(t, longTimeout, fmt.Sprintf("%q is allowed and %q is denied", allowedKey, deniedKey), func(ctx context.Context) (err error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		if allowedKey != "" {
			_, err = etcd.Put(ctx, allowedKey, "allowed")
		}
		if err == nil && deniedKey != "" {
			err = checkDenied(errorOf(etcd.Get(ctx, deniedKey)))
		}
		return err
	})
}

// openWatch returns a watch of the key that etcd has confirmed.
func openWatch(t testing.TB, etcd *clientv3.Client, key string) clientv3.WatchChan {
	t.Helper()
	waitForAccess(t, etcd, key, "") // the member has applied the user
	watch := etcd.Watch(t.Context(), key, clientv3.WithCreatedNotify())
	if resp := <-watch; !resp.Created || resp.Err() != nil {
		t.Fatalf("the watch of %s was not created: %v", key, resp.Err())
	}
	return watch
}

// watchDelivers reads the watch until it delivers the value or ends, and reports which.
func watchDelivers(t testing.TB, watch clientv3.WatchChan, value string) bool {
	t.Helper()
	for timeout := time.After(longTimeout); ; {
		select {
		case resp, open := <-watch:
			if !open {
				return false
			}
			for _, event := range resp.Events {
				if string(event.Kv.Value) == value {
					return true
				}
			}
		case <-timeout:
			t.Fatalf("the watch has neither ended nor delivered %q", value)
		}
	}
}

func waitForWatchEnd(t testing.TB, watch clientv3.WatchChan) {
	t.Helper()
	watchDelivers(t, watch, "a value that is never written")
}

// waitForCompaction waits until the current revision is compacted.
func (c *cluster) waitForCompaction() {
	c.t.Helper()
	etcd, revision := c.client(), c.revision()
	eventually(c.t, mediumTimeout, fmt.Sprintf("revision %d is compacted", revision), func(ctx context.Context) error {
		if _, err := etcd.Put(ctx, "next revision", ""); err != nil {
			return err
		}
		_, err := etcd.Get(ctx, "any", clientv3.WithRev(revision))
		if errors.Is(err, rpctypes.ErrCompacted) {
			return nil
		}
		return errors.Join(errors.New("it is not"), err)
	})
}
