package v1alpha1

import "time"

// QuorumLoss configures what Quorate does when quorum is lost.
type QuorumLoss struct {
	// Manual: Quorate waits until you bring members back or apply an EtcdRestore. Survivor: it
	// creates an EtcdRestore with source Survivor, but only if every member without data is
	// proven lost. Writes that only the lost members have are then lost. Default: Manual.
	// +optional
	Policy QuorumLossPolicy `json:"policy,omitempty"`

	// How long quorum has to be lost before `policy` takes effect, such as 10m; between 10s and
	// 240h. Default: 5m.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('10s') && seconds(self) <= seconds('240h')`,message="spec.quorumLoss.after must be between 10s and 240h, in days, hours, minutes and seconds such as 10m"
	// +optional
	After *Duration `json:"after,omitempty"`
}

// DefaultQuorumLossAfter is the default of spec.quorumLoss.after.
const DefaultQuorumLossAfter = 5 * time.Minute

// QuorumLossPolicy specifies who starts the recovery from a loss of quorum.
// +kubebuilder:validation:Enum=Manual;Survivor
type QuorumLossPolicy string

const (
	// QuorumLossManual leaves the recovery to the user.
	QuorumLossManual QuorumLossPolicy = "Manual"
	// QuorumLossSurvivor creates an EtcdRestore that recovers the cluster from a surviving member.
	QuorumLossSurvivor QuorumLossPolicy = "Survivor"
)
