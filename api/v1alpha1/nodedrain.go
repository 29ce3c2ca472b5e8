package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// NodeDrainPolicy specifies what happens to an evicted member whose local volume is on a cordoned node.
// +kubebuilder:validation:Enum=Replace;Wait
type NodeDrainPolicy string

const (
	// NodeDrainReplace replaces the member on another node after the grace period, and deletes its old PVC.
	NodeDrainReplace NodeDrainPolicy = "Replace"
	// NodeDrainWait waits until the node is uncordoned or deleted.
	NodeDrainWait NodeDrainPolicy = "Wait"
)

// NodeDrain configures how members with local volumes leave a drained node. It has no effect on network volumes.
type NodeDrain struct {
	// Replace deletes the member's PVC after `gracePeriod`, and starts a new member on another
	// node. That needs a quorum, and a node for the pod and a new volume. A voter also needs at
	// least two other voters, all healthy and with the same data. Wait keeps the member until its
	// node is uncordoned or deleted. Default: Replace.
	// +optional
	Policy NodeDrainPolicy `json:"policy,omitempty"`

	// How long the member waits for its node, such as 10m; between 10s and 24h. Choose more than
	// a reboot takes, and less than the drain timeout of your platform. Default: 5m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$`
	// +kubebuilder:validation:MaxLength=13
	// +kubebuilder:validation:XValidation:rule=`self.matches('^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$') && size(self) > 0 && duration(self) >= duration('10s') && duration(self) <= duration('24h')`,message="spec.maintenance.nodeDrain.gracePeriod must be between 10s and 24h, in hours, minutes and seconds such as 10m"
	// +optional
	GracePeriod *metav1.Duration `json:"gracePeriod,omitempty"`
}
