package v1alpha1

import (
	"regexp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RestartRecord counts the requests to restart all members.
type RestartRecord struct {
	// Sequence number of the last requested restart. Pods that were created for a lower one restart.
	// +optional
	Number int64 `json:"number,omitempty"`

	// The most recent requests. They cause no further restart.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Requests []RestartRequest `json:"requests,omitempty"`
}

// RestartRequest is one request to restart all members.
type RestartRequest struct {
	// `spec.update.restartAfter`, or an annotation or variable in the StatefulSet's pod template.
	// +kubebuilder:validation:MaxLength=128
	// +required
	Source string `json:"source"`

	// The value of the source, or a hash of a long one.
	// +kubebuilder:validation:MaxLength=128
	// +required
	Value string `json:"value"`
}

// SourceRestartAfter is the RestartRequest.Source of Update.RestartAfter.
const SourceRestartAfter = "spec.update.restartAfter"

// NewRestartRequest returns the request that a value of Update.RestartAfter makes.
func NewRestartRequest(restartAfter metav1.Time) RestartRequest {
	return RestartRequest{Source: SourceRestartAfter, Value: restartAfter.UTC().Format(time.RFC3339)}
}

// Has reports whether the operator has recorded the request. It is false for nil.
func (r *RestartRecord) Has(request RestartRequest) bool {
	return r != nil && slices.Contains(r.Requests, request)
}

// Operation is maintenance that a user can request with AnnotationRequest.
type Operation string

const (
	// OperationDefragment defragments one member, or all of them.
	OperationDefragment Operation = "Defragment"
	// OperationMoveLeader moves leadership to the given member, or to one that the operator chooses.
	OperationMoveLeader Operation = "MoveLeader"
	// OperationDrill runs a drill. It is the only operation of an EtcdBackupSchedule.
	OperationDrill Operation = "Drill"
)

// FormatRequest returns a value for AnnotationRequest. member may be empty.
func FormatRequest(operation Operation, member string, now time.Time) string {
	if member != "" {
		member = "/" + member
	}
	return string(operation) + member + "@" + now.UTC().Format(time.RFC3339Nano)
}

var requestPattern = regexp.MustCompile(`^(Defragment|MoveLeader)(?:/([-a-z0-9]{1,63}))?@(.{1,40})$`)

// IsDrillRequest reports whether a value is a valid request to an EtcdBackupSchedule.
func IsDrillRequest(value string) bool {
	operation, requestTime, _ := strings.Cut(value, "@")
	_, err := time.Parse(time.RFC3339, requestTime)
	return Operation(operation) == OperationDrill && err == nil
}

// ParseRequest is the inverse of FormatRequest for an EtcdCluster. It returns zero values for an invalid request.
func ParseRequest(value string) (operation Operation, member string, requestTime time.Time) {
	if parts := requestPattern.FindStringSubmatch(value); parts != nil {
		if parsed, err := time.Parse(time.RFC3339, parts[3]); err == nil {
			return Operation(parts[1]), parts[2], parsed
		}
	}
	return "", "", time.Time{}
}

// RequestPhase is the state of a request.
// +kubebuilder:validation:Enum=Running;Completed;Failed
type RequestPhase string

const (
	// RequestRunning means that the operator has accepted the request.
	RequestRunning RequestPhase = "Running"
	// RequestCompleted means that the request was carried out.
	RequestCompleted RequestPhase = "Completed"
	// RequestFailed means that the request was refused or has ended early. It is not retried.
	RequestFailed RequestPhase = "Failed"
)

// RequestStatus is the progress or the result of a request.
type RequestStatus struct {
	// The value of the annotation etcd.quorate.dev/request.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Value string `json:"value"`

	// Running, Completed or Failed. A failed request is not retried.
	// +required
	Phase RequestPhase `json:"phase"`

	// The last step, or why the request failed and what to do.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Message string `json:"message,omitempty"`

	// When the request last advanced or ended.
	// +required
	LastUpdateTime metav1.Time `json:"lastUpdateTime"`

	// For MoveLeader, the member to which leadership moves.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Leader string `json:"leader,omitempty"`

	// For Defragment, the members and the sizes of their databases.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Defragmentations []MemberDefragmentation `json:"defragmentations,omitempty"`
}

// MemberDefragmentation is the requested defragmentation of one member.
type MemberDefragmentation struct {
	// Name of the member.
	// +kubebuilder:validation:MaxLength=253
	// +required
	Member string `json:"member"`

	// Sequence number of this defragmentation since the member started.
	// +required
	Number int64 `json:"number"`

	// Size of the database when the request was accepted.
	// +optional
	SizeBeforeBytes int64 `json:"sizeBeforeBytes,omitempty"`

	// Size of the database afterwards. Not set until the member is defragmented.
	// +optional
	SizeAfterBytes int64 `json:"sizeAfterBytes,omitempty"`
}
