package resource

import (
	"strconv"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// This file names the objects of a cluster. The StatefulSet, the PodDisruptionBudget and the NetworkPolicy have the
// cluster's name. pki.Kind.SecretName names the Secrets, and package names the Services and pods.

// Epoch returns the number of the set of volumes that a cluster uses. It starts at 1 and increases with each in-place
// restore.
func Epoch(cluster *v1alpha1.EtcdCluster) int { return max(1, int(cluster.Status.Record.Epoch)) }

// MaxEpoch is the highest epoch. A larger number in a PVC name is taken to be a date or time that a user chose.
const MaxEpoch = 99_999

// pvcTemplatePrefix is the name of the volume claim template in epoch 1, and its prefix in later epochs.
const pvcTemplatePrefix = "data"

// PVCTemplateName returns the name of the volume claim template and of the pod's data volume in an epoch.
func PVCTemplateName(epoch int) string {
	if epoch <= 1 {
		return pvcTemplatePrefix
	}
	return pvcTemplatePrefix + "-" + strconv.Itoa(epoch)
}

// PVCName returns the name of a pod's PVC in an epoch.
func PVCName(epoch int, pod etcd.PodName) string {
	return PVCTemplateName(epoch) + "-" + string(pod)
}

// ParsePVCEpoch returns the epoch in a PVC name, or 0 if the name does not belong to a member of the cluster.
func ParsePVCEpoch(cluster, pvcName string) int {
	dash := strings.LastIndexByte(pvcName, '-')
	if _, err := strconv.ParseUint(pvcName[dash+1:], 10, 8); dash < 0 || err != nil {
		return 0
	}
	template, ok := strings.CutSuffix(pvcName[:dash], "-"+cluster)
	if template == pvcTemplatePrefix {
		return 1
	}
	digits, found := strings.CutPrefix(template, pvcTemplatePrefix+"-")
	epoch, err := strconv.Atoi(digits)
	if !ok || !found || err != nil || epoch < 2 || epoch > MaxEpoch || PVCTemplateName(epoch) != template {
		return 0
	}
	return epoch
}

// Names of the ports, in pods and Services.
const (
	portNameClient  = "client"
	portNamePeer    = "peer"
	portNameMetrics = "metrics"
	portNameControl = "control"
)

// Paths in the member's container.
const (
	mountData = "/var/lib/etcd"
	mountTLS  = "/etc/quorate/tls"
)

// ContainerName is the name of the one container of a member's pod.
const ContainerName = "member"

// AnnotationConfigHash holds the RestartHash of the spec that a member pod was created from.
const AnnotationConfigHash = v1alpha1.GroupName + "/config-hash"

// AnnotationImage holds the image that was rendered for a member pod. An admission webhook may have changed the
// container's image.
const AnnotationImage = v1alpha1.GroupName + "/image"

// AnnotationInputs holds the inputs of a member pod's RestartHash as JSON, so that the operator can report which
// fields have changed.
const AnnotationInputs = v1alpha1.GroupName + "/inputs"

// AnnotationInPlace holds, as JSON, the labels, annotations and resources from the spec that were last applied to a
// member pod.
const AnnotationInPlace = v1alpha1.GroupName + "/in-place"

// AnnotationResizeRefused is set on a member pod when the API server rejects an in-place resize. Its value is a hash
// of the requested resources, a space, and the error message.
const AnnotationResizeRefused = v1alpha1.GroupName + "/resize-refused"

// AnnotationRepeated marks the Job of a backup for which an earlier Job may have written data.
const AnnotationRepeated = v1alpha1.GroupName + "/repeated"
