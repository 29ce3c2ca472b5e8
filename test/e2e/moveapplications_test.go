//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/tier"
)

// TestApplicationsMove moves an etcd with passwords under the applications of TestApplications. None is restarted, and Patroni, which is
// paused as the preview says, keeps its lock. The client that stands for APISIX is left out, because it does not log in again.
func TestApplicationsMove(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds, tier.Loopback, tier.Root, tier.Applications)
	ns := newNamespace(t)
	ns.startPlainEtcd()
	old := &cluster{ns, "old"}
	s := &applicationSet{cluster: old, leaderLocks: map[string]leaderLock{}, publisher: ns.login(old.serviceAddress(), nil, rootUser)}
	for _, kind := range applicationKinds {
		if kind.client != "APISIX" {
			a := s.addApplication(kind.name, kind.client, "plaintext")
			a.addSourceUser()
			kind.start(a)
		}
	}
	s.waitForStartup()

	s.setPatroniPaused(true)
	out := old.runPlugin("import", "old", "--into", "demo", "--etcd-password-secret=old-root/password", "--yes")
	assertContains(t, out, "APISIX")
	assertContains(t, out, "Patroni")
	ns.waitForStatefulSet("old", 0)
	s.waitForProbes("move")
	s.logGaps("move")
	s.setPatroniPaused(false)
	s.waitForProbes("resumption")
	s.assertLocksKept("move")
}

// setPatroniPaused does what patronictl pause and resume do, and waits until each Patroni has noticed it.
func (s *applicationSet) setPatroniPaused(isPaused bool) {
	s.t.Helper()
	for _, url := range s.patroniURLs {
		eventually(s.t, mediumTimeout, fmt.Sprint("Patroni's pause is ", isPaused), func(ctx context.Context) error {
			if _, err := callApplication(ctx, http.MethodPatch, url+"/config", fmt.Sprintf(`{"pause": %t}`, isPaused)); err != nil {
				return err
			}
			state, err := callApplication(ctx, http.MethodGet, url+"/patroni", "")
			if err == nil && strings.Contains(state, `"pause": true`) != isPaused {
				return fmt.Errorf("its state is %s", state)
			}
			return err
		})
	}
}

// addSourceUser creates the application's user directly in etcd.
func (a *application) addSourceUser() {
	a.t.Helper()
	ctx, etcd, password := callContext(a.t), a.set.publisher, "password-of-"+a.name
	must(a.t, errors.Join(
		errorOf(etcd.RoleAdd(ctx, a.name)),
		errorOf(etcd.RoleGrantPermission(ctx, a.name, a.prefix, clientv3.GetPrefixRangeEnd(a.prefix), clientv3.PermissionType(clientv3.PermReadWrite))),
		errorOf(etcd.UserAdd(ctx, a.name, password)),
		errorOf(etcd.UserGrantRole(ctx, a.name, a.name)),
	))
	cert, err := storeserver.NewCertificate(a.name) // Traefik's default certificate
	must(a.t, err)
	a.user = &issuedUser{secret: &corev1.Secret{Data: map[string][]byte{
		"username": []byte(a.name), "password": []byte(password), corev1.TLSCertKey: cert.Cert, corev1.TLSPrivateKeyKey: cert.Key,
	}}}
	a.mountFirstSecret()
}
