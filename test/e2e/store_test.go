//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/storeserver"
)

const storeBucket = "backups"

// The keys of a store's Secret.
const (
	secretAccessKeyID = "access-key-id"
	secretAccessKey   = "secret-access-key"
	secretCA          = "ca.crt"
)

// storeLabel selects the pods of a store.
const storeLabel = "e2e.quorate.dev/store"

// store is an S3 server with one bucket in a test's namespace. Its volume outlives its pods.
type store struct {
	*namespace
	name   string
	config storeConfig
}

// storeConfig holds the faults that a store simulates.
type storeConfig struct {
	down     bool
	readOnly bool
	rate     int           // bytes per second to and from the Service; 0 means unlimited
	delay    time.Duration // for each request through the Service; it needs a rate
}

type storeOption func(*storeConfig)

// withStoreReadOnly sets whether the store rejects writes.
func withStoreReadOnly(readOnly bool) storeOption {
	return func(c *storeConfig) { c.readOnly = readOnly }
}

// withStoreRate limits the store's total bandwidth over all connections and both directions. 0 means unlimited. The
// test's direct client is not limited.
func withStoreRate(bytesPerSecond int) storeOption {
	return func(c *storeConfig) { c.rate = bytesPerSecond }
}

// withStoreDelay adds latency to each request, except those of the test's direct client.
func withStoreDelay(delay time.Duration) storeOption {
	return func(c *storeConfig) { c.delay, c.rate = delay, cmp.Or(c.rate, 1<<30) }
}

// withStoreDown sets whether the store is scaled to zero.
func withStoreDown(down bool) storeOption { return func(c *storeConfig) { c.down = down } }

// startStore starts an S3 server, and creates an EtcdBackupStore of the same name for it.
func (ns *namespace) startStore(name string) *store {
	ns.t.Helper()
	st := ns.startStoreServer(name)
	st.createBackupStore(name)
	return st
}

// startStoreServer starts an S3 server and creates its bucket.
func (ns *namespace) startStoreServer(name string) *store {
	ns.t.Helper()
	st := &store{namespace: ns, name: name}
	cert, err := storeserver.NewCertificate(st.host())
	if err != nil {
		ns.t.Fatal(err)
	}
	ns.create(
		&corev1.Secret{
			Name: st.secretName(),
			Data: map[string][]byte{
				secretAccessKeyID: []byte("E2E" + rand.String(12)), secretAccessKey: []byte("secret-" + rand.String(24)), secretCA: cert.CA,
				"endpoint": []byte(st.endpoint()),
			},
		},
		&corev1.Secret{
			Name: st.name + "-tls", Type: corev1.SecretTypeTLS,
			Data: map[string][]byte{corev1.TLSCertKey: cert.Cert, corev1.TLSPrivateKeyKey: cert.Key},
		},
		st.pvc(), st.service(), st.deployment(),
	)
	st.reconfigure()
	c := st.client()
	eventually(ns.t, mediumTimeout, "the bucket is created", c.CreateBucket)
	return st
}

// host returns the store's DNS name, which is also in its certificate.
func (st *store) host() string { return st.name + "." + st.namespace.name + ".svc" }

// endpoint returns the URL at which pods reach the store.
func (st *store) endpoint() string { return fmt.Sprintf("https://%s:%d", st.host(), storeserver.Port) }

// url returns the s3:// URL of a prefix in the store's bucket.
func (st *store) url(prefix string) string { return "s3://" + storeBucket + "/" + prefix }

// secretName returns the name of the Secret with the store's credentials and CA.
func (st *store) secretName() string { return st.name + "-keys" }

// createModifiedSecret creates a modified copy of the store's Secret, for example with a wrong key or an untrusted CA,
// and returns its name.
func (st *store) createModifiedSecret(suffix string, mutate func(map[string][]byte)) string {
	st.t.Helper()
	secret := &corev1.Secret{}
	st.read(st.secretName(), secret)
	mutate(secret.Data)
	st.create(&corev1.Secret{Name: st.name + "-" + suffix, Data: secret.Data})
	return st.name + "-" + suffix
}

// reconfigure applies the options and waits for the rollout. The data is kept, but connections are closed. The
// Service's endpoints are updated shortly afterwards.
func (st *store) reconfigure(options ...storeOption) {
	st.t.Helper()
	for _, o := range options {
		o(&st.config)
	}
	d := &appsv1.Deployment{}
	updateObject(st.namespace, st.name, d, func(d *appsv1.Deployment) { d.Spec = st.deployment().Spec })
	eventually(st.t, longTimeout, "store "+st.name+" runs as asked for", func(ctx context.Context) error { return st.checkRolledOut(ctx, d.Generation) })
}

// checkRolledOut returns an error unless only pods of the given generation exist and they are ready. Terminating pods
// count as existing.
func (st *store) checkRolledOut(ctx context.Context, generation int64) error {
	d := &appsv1.Deployment{}
	if err := testEnv.Get(ctx, st.key(st.name), d); err != nil {
		return err
	}
	if d.Status.ObservedGeneration < generation || d.Status.UpdatedReplicas != *d.Spec.Replicas {
		return fmt.Errorf("its Deployment is at generation %d of %d, with %d updated pods", d.Status.ObservedGeneration, generation, d.Status.UpdatedReplicas)
	}
	pods, err := st.pods(ctx)
	if err != nil {
		return err
	}
	if len(pods) != int(*d.Spec.Replicas) {
		return fmt.Errorf("it has %d pods, not %d", len(pods), *d.Spec.Replicas)
	}
	for i := range pods {
		if err := checkPodReady(&pods[i]); err != nil {
			return fmt.Errorf("pod %s: %w (containers %+v)", pods[i].Name, err, pods[i].Status.ContainerStatuses)
		}
	}
	return nil
}

func (st *store) pods(ctx context.Context) ([]corev1.Pod, error) {
	list := &corev1.PodList{}
	err := testEnv.List(ctx, list, client.InNamespace(st.namespace.name), client.MatchingLabels{storeLabel: st.name})
	return list.Items, err
}

// dataDir returns the local directory of the store's volume, for access that bypasses the server.
func (st *store) dataDir() storeserver.DataDir {
	st.t.Helper()
	return storeserver.DataDir(st.pvcDir(st.name))
}

// fillVolume fills the store's volume until freeBytes are left. The returned function frees the space again.
func (st *store) fillVolume(freeBytes int64) (release func()) {
	st.t.Helper()
	dir := st.dataDir()
	if err := dir.Fill(freeBytes); err != nil {
		st.t.Fatal(err)
	}
	return func() {
		st.t.Helper()
		if err := dir.Release(); err != nil {
			st.t.Fatal(err)
		}
	}
}

// assertS3Error checks that err is an S3 error with the given code.
func assertS3Error(t testing.TB, description, code string, err error) {
	t.Helper()
	if storeserver.ErrorCode(err) != code {
		t.Errorf("%s: want the code %s: %v", description, code, err)
	}
}
