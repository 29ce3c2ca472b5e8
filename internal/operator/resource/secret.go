package resource

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
)

// defaultCAGracePeriod is how long clients have to start trusting a new CA, if spec.tls.caGracePeriod is unset.
const defaultCAGracePeriod = 24 * time.Hour

// PKIPlan returns the PKI that a cluster should have, valid under the given
// cluster domains.
func PKIPlan(cluster *v1alpha1.EtcdCluster, domains []string) pki.Plan {
	return pki.Plan{
		Cluster:          cluster.Name,
		Namespace:        cluster.Namespace,
		PeersService:     names.PeersService(cluster.Name),
		ClientService:    names.ClientService(cluster.Name),
		Domains:          domains,
		ServerNames:      cluster.Spec.TLS.ServerNames,
		Sources:          CertificateSources(cluster),
		Members:          int(cluster.Spec.Replicas),
		IssueRestoreCert: UsesSendJob(cluster),
		Validity:         durationOrZero(cluster.Spec.TLS.Validity),
		RenewBefore:      durationOrZero(cluster.Spec.TLS.RenewBefore),
		GracePeriod:      cmp.Or(durationOrZero(cluster.Spec.TLS.CAGracePeriod), defaultCAGracePeriod),
	}
}

// Secret builds one Secret of the cluster's PKI. CA Secrets are retained together with the volumes, so that a
// recreated EtcdCluster finds the CAs that its members and clients trust.
func Secret(cluster *v1alpha1.EtcdCluster, kind pki.Kind, content pki.Content) *corev1.Secret {
	secret := &corev1.Secret{
		TypeMeta:   typeMeta("v1", "Secret"),
		ObjectMeta: ownedObjectMeta(cluster, kind.SecretName(cluster.Name)),
		Type:       corev1.SecretTypeOpaque,
		Data:       content,
	}
	if kind.IsKubernetesTLS() {
		secret.Type = corev1.SecretTypeTLS
	}
	if kind.IsCA() {
		secret.OwnerReferences = VolumeOwnerRefs(cluster)
		secret.Labels[v1alpha1.LabelCA] = "true"
		delete(secret.Labels, labelInstance) // See ownedLabels.
	}
	SetCommonMetadata(secret, cluster)
	return setAppliedHash(secret)
}

func durationOrZero(d *v1alpha1.Duration) time.Duration {
	if d == nil {
		return 0
	}
	return d.Duration
}
