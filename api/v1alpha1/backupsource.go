package v1alpha1

// ExternalEtcd is an etcd that Quorate does not run, such as that of Kubernetes itself. Only
// the Job of a backup connects to it, and only reads.
type ExternalEtcd struct {
	// Client URLs of the members of one etcd cluster, such as https://10.0.0.10:2379. List
	// each member, not a load balancer. Pods must be able to reach them. No default.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=9
	// +kubebuilder:validation:items:MaxLength=270
	// +kubebuilder:validation:items:XValidation:rule=`self.matches(r'^https?://([A-Za-z0-9][-A-Za-z0-9.]*|\[[0-9A-Fa-f:.]+\]):[0-9]{1,5}$')`,message="each entry must be one URL with a scheme and a port, and without a path or a final slash, such as https://10.0.0.10:2379"
	// +listType=set
	// +required
	Endpoints []string `json:"endpoints"`

	// Secret in the same namespace. Its key `endpoints` lists the URLs for which it may be
	// used, and its key `stores` the EtcdBackupStores that may receive its data, separated by
	// commas or white space. Other keys, as far as etcd needs them: ca.crt,
	// tls.crt and tls.key, username and password. In stores and metrics, this etcd has the
	// name external.SECRETNAME. No default.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=43
	// +required
	SecretName string `json:"secretName"`

	// Minor release of the etcd that verifies a backup, such as "3.6": the release that this
	// etcd runs, or the next one. Required with verification Restore, otherwise unused.
	// +kubebuilder:validation:MaxLength=8
	// +optional
	VerifyWith string `json:"verifyWith,omitempty"`
}

// ExternalSourcePrefix begins the source name of an ExternalEtcd. The name of an EtcdCluster has no dot.
const ExternalSourcePrefix = "external."

// SourceName returns the name of the etcd that is backed up. It is unique in the namespace.
func (s *EtcdBackupSpec) SourceName() string { return sourceName(s.ClusterName, s.External) }

// SourceName returns the name of the etcd that is backed up. It is unique in the namespace.
func (s *EtcdBackupScheduleSpec) SourceName() string { return sourceName(s.ClusterName, s.External) }

func sourceName(clusterName string, external *ExternalEtcd) string {
	if external != nil {
		return ExternalSourcePrefix + external.SecretName
	}
	return clusterName
}
