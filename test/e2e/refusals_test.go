//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// stalledCase is a configuration that cannot work, with the expected Stalled condition.
type stalledCase struct {
	name    string
	setup   func(*namespace) clusterOption
	reason  string
	phrases []string // parts of the message that give the cause and the advice
}

var stalledCases = []stalledCase{
	{
		name:    "image that cannot be pulled",
		setup:   func(*namespace) clusterOption { return withVersion("3.7.99") },
		reason:  "ImagePullFailed",
		phrases: []string{"ghcr.io/quorate/member:" + quorateVersion + "-etcd3.7.99", "spec.version", etcdVersion},
	},
	{
		name:    "unknown version",
		setup:   func(*namespace) clusterOption { return withVersion("9.9.9") },
		reason:  "VersionUnsupported",
		phrases: []string{"9.9.9", "3.7"},
	},
	{
		name:    "StorageClass that does not exist",
		setup:   func(*namespace) clusterOption { return withStorageClass("nowhere") },
		reason:  "NoStorageClass",
		phrases: []string{`"nowhere"`, "data-demo-0", "spec.storage.storageClassName"},
	},
	{
		name: "volume that never binds, without a provisioner",
		setup: func(ns *namespace) clusterOption {
			return ns.createBrokenClass("example.com/nobody", storagev1.VolumeBindingImmediate)
		},
		reason:  "VolumePending",
		phrases: []string{"data-demo-0", "unbound", "StorageClass"},
	},
	{
		name: "volume that never binds, without a PersistentVolume",
		setup: func(ns *namespace) clusterOption {
			return ns.createBrokenClass("kubernetes.io/no-provisioner", storagev1.VolumeBindingWaitForFirstConsumer)
		},
		reason:  "VolumePending",
		phrases: []string{"data-demo-0", "persistent volumes to bind", "StorageClass"},
	},
	{
		name:    "quota exceeded",
		setup:   func(ns *namespace) clusterOption { ns.createMemberQuota(0); return withSmallRequests },
		reason:  "QuotaExceeded",
		phrases: []string{"exceeded quota: members", "ResourceQuota"},
	},
	{
		name:    "PVC quota exceeded",
		setup:   func(ns *namespace) clusterOption { ns.createZeroPVCQuota(); return withVersion(etcdVersion) },
		reason:  "QuotaExceeded",
		phrases: []string{"exceeded quota: claims", "ResourceQuota"},
	},
}

// TestRefusals verifies that an EtcdCluster that cannot work reports the cause and advice in its conditions.
func TestRefusals(t *testing.T) {
	tier.Declare(t, 142*tier.Seconds)
	t.Parallel()
	for _, tc := range stalledCases {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			ns := newNamespace(t)
			c := ns.createCluster("demo", 1, tc.setup(ns))
			o := c.waitForStalled(tc.reason, tc.phrases...)
			c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, tc.reason, tc.phrases...)
			if o.Status.ClusterID != "" {
				t.Errorf("there is a cluster %s", o.Status.ClusterID)
			}
			waitForWarningEvent(c)
		})
	}
	t.Run("node that does not exist", testMissingNode)
	t.Run("Secret with the wrong keys", testInvalidSecretData)
	t.Run("name too long", testNameTooLong)
}

// testMissingNode verifies that an unschedulable cluster is not Stalled at first, because a node may still be added.
func testMissingNode(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 1, withNodeSelector("kubernetes.io/hostname", "nowhere"))
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "Unschedulable", "demo-0", "spec.podTemplate")
	c.waitForCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, "Unschedulable")
}

// waitForWarningEvent waits for a Warning Event about the EtcdCluster.
func waitForWarningEvent(c *cluster) {
	c.t.Helper()
	eventually(c.t, mediumTimeout, "a Warning Event is recorded", func(ctx context.Context) error {
		list := &corev1.EventList{}
		if err := testEnv.List(ctx, list, inNamespace(c.namespace), involvingObject(c.name)); err != nil {
			return err
		}
		for _, e := range list.Items {
			if e.Type == corev1.EventTypeWarning && e.InvolvedObject.Kind == v1alpha1.KindEtcdCluster {
				return nil
			}
		}
		return fmt.Errorf("none among %d Events", len(list.Items))
	})
}

func withVersion(v string) clusterOption { return func(c *v1alpha1.EtcdCluster) { c.Spec.Version = v } }

func withStorageClass(name string) clusterOption {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = &name }
}

func withNodeSelector(key, value string) clusterOption {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.NodeSelector = map[string]string{key: value} }
}

// createBrokenClass creates a StorageClass that provides no volumes, and returns the option that selects it.
func (ns *namespace) createBrokenClass(provisioner string, mode storagev1.VolumeBindingMode) clusterOption {
	ns.t.Helper()
	class := &storagev1.StorageClass{
		Name:        ns.name,
		Provisioner: provisioner, VolumeBindingMode: &mode,
	}
	if err := testEnv.Create(callContext(ns.t), class); err != nil {
		ns.t.Fatalf("create StorageClass: %v", err)
	}
	deleteOnCleanup(ns.t, class)
	return withStorageClass(class.Name)
}

func (ns *namespace) createZeroPVCQuota() {
	ns.t.Helper()
	ns.create(&corev1.ResourceQuota{
		Name: "claims",
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{
			corev1.ResourcePersistentVolumeClaims: *resource.NewQuantity(0, resource.DecimalSI),
		}},
	})
}

// testInvalidSecretData verifies that an invalid CA Secret is reported but not replaced, and that an invalid leaf
// certificate is reissued.
func testInvalidSecretData(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 1, withOperator(op.identity()))
	var key []byte
	updateObject(ns, "demo-client-ca", &corev1.Secret{}, func(o *corev1.Secret) {
		key = o.Data["tls.key"]
		o.Data["tls.key"] = []byte("not a key")
	})
	c.waitForCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, string(reason.CertificateAuthorityLost), "demo-client-ca")
	c.waitForStalled(string(reason.CertificateAuthorityLost), "demo-client-ca", "estore")
	updateObject(ns, "demo-client-ca", &corev1.Secret{}, func(o *corev1.Secret) { o.Data["tls.key"] = key })
	c.waitForReady()
	clientSecret := &corev1.Secret{}
	updateObject(ns, "demo-client-tls", clientSecret, func(o *corev1.Secret) { o.Data["tls.crt"] = []byte("not a certificate") })
	eventually(t, mediumTimeout, "the users' certificate is reissued", func(ctx context.Context) error {
		live := &corev1.Secret{}
		if err := testEnv.Get(ctx, ns.key("demo-client-tls"), live); err != nil {
			return err
		}
		_, err := tlsConfigFromSecret(live)
		return err
	})
	c.waitForClientAccepted(c.portForward(c.memberName(0), clientPort), c.clientTLS())
}

func testNameTooLong(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	o := newEtcdCluster(strings.Repeat("n", 53), 1)
	o.Namespace = ns.name
	err := testEnv.Create(callContext(t), o)
	if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "at most 52 characters") || !strings.Contains(err.Error(), "choose a shorter name") {
		t.Errorf("a name of 53 characters: %v", err)
	}
}
