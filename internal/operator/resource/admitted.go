package resource

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// KindAndName returns "Kind/name", the form in which actions and the status refer to a built object.
func KindAndName(o Object) string {
	return o.GetObjectKind().GroupVersionKind().Kind + "/" + o.GetName()
}

// Hash identifies a drift. It changes with the live and with the desired value of each field.
func (d Drift) Hash() string { return hashJSON(d) }

// IsAdmitted reports whether the API server answered the last apply of want with exactly this drift, and when.
func IsAdmitted(c *v1alpha1.EtcdCluster, want Object, drift Drift) (appliedAt time.Time, ok bool) {
	for _, record := range c.Status.Record.Admitted {
		if record.Object == KindAndName(want) && record.Hash == drift.Hash() {
			return record.ApplyTime.Time, true
		}
	}
	return time.Time{}, false
}

// volumePaths decide on which volume a member finds its data.
var volumePaths = []string{
	"spec.ordinals.start",
	"spec.template.spec.containers[" + ContainerName + "].volumeMounts[" + mountData + "]",
}

// essentialPaths are the beginnings of the paths that admission must not change (decision 0042).
var essentialPaths = append([]string{
	"metadata.ownerReferences", "spec.selector",
	// StatefulSet
	"spec.replicas", "spec.updateStrategy", "spec.persistentVolumeClaimRetentionPolicy", "spec.podManagementPolicy", "spec.serviceName",
	"spec.template.metadata.annotations[" + v1alpha1.GroupName + "/",
	"spec.template.metadata.labels[" + v1alpha1.GroupName + "/",
	"spec.template.metadata.labels[" + ManagedByLabel + "]",
	"spec.clusterIP", "spec.publishNotReadyAddresses", // Service
	"spec.minAvailable", // PodDisruptionBudget
	"spec.podSelector",  // NetworkPolicy
	"spec.secretName",   // Certificate
}, volumePaths...)

// Essential returns the differences that are never accepted, because Quorate's promises depend on these fields.
func (d Drift) Essential() Drift { return d.affecting(essentialPaths) }

// HidesData reports whether a new pod might not mount its member's volume, which looks like a loss of data.
func (d Drift) HidesData() bool { return len(d.affecting(volumePaths)) > 0 }

// affecting returns the differences in, below or above one of the paths.
func (d Drift) affecting(paths []string) Drift {
	return list.Filter(d, func(diff Difference) bool {
		return diff.Path != "spec.ordinals" && // Without this field, the ordinals start at 0 too.
			slices.ContainsFunc(paths, func(path string) bool {
				return strings.HasPrefix(diff.Path, path) || strings.HasPrefix(path, diff.Path)
			})
	})
}

// RewrittenImage returns the image of a pod's member container if it is not the one that Quorate built, and "" otherwise.
func RewrittenImage(pod *corev1.Pod) string {
	if image, built := findMemberContainer(pod.Spec).Image, pod.Annotations[AnnotationImage]; built != "" && image != built {
		return image
	}
	return ""
}

// NeedsResize reports whether the spec's resources have changed since they were applied to a pod. The pod's actual
// resources do not show that, because admission may have changed them.
func NeedsResize(pod *corev1.Pod, spec v1alpha1.EtcdClusterSpec) bool {
	have, _ := readInPlaceInputs(pod)
	return !equality.Semantic.DeepEqual(have.Resources, MemberResources(spec))
}

// AdmittedResources returns the spec's resources as admission has stored them in a live StatefulSet. If its template
// is outdated, they are returned unchanged.
func AdmittedResources(live *appsv1.StatefulSet, spec v1alpha1.EtcdClusterSpec) corev1.ResourceRequirements {
	if NeedsResize(&corev1.Pod{ObjectMeta: live.Spec.Template.ObjectMeta}, spec) {
		return MemberResources(spec)
	}
	return findMemberContainer(live.Spec.Template.Spec).Resources
}

// annotationRequestedClass holds the StorageClass that a volume claim template asked for. PVCs inherit it.
const annotationRequestedClass = v1alpha1.GroupName + "/requested-class"

func withRequestedClass(templates []corev1.PersistentVolumeClaim) []corev1.PersistentVolumeClaim {
	for i := range templates {
		if class := templates[i].Spec.StorageClassName; class != nil {
			metav1.SetMetaDataAnnotation(&templates[i].ObjectMeta, annotationRequestedClass, *class)
		}
	}
	return templates
}

// RequestedSpecClass reports whether a PVC or a claim template asked for the spec's StorageClass. If it has another
// one, admission chose that, and would choose it for a replacement too.
func RequestedSpecClass(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim) bool {
	requested, ok := pvc.Annotations[annotationRequestedClass]
	return ok && ptr.Equal(&requested, c.Spec.Storage.StorageClassName)
}
