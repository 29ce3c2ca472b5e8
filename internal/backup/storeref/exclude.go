package storeref

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// ListExcluded returns what a cluster disowns in its store: spec.bootstrap.restore.exclude, and the timelines in its
// annotation. c may be nil.
func ListExcluded(c *v1alpha1.EtcdCluster) (excluded []string) {
	if c == nil {
		return nil
	}

	if b := c.Spec.Bootstrap; b != nil && b.Restore != nil {
		excluded = append(excluded, b.Restore.Exclude...)
	}
	return append(excluded, listAnnotated(c)...)
}

func listAnnotated(c *v1alpha1.EtcdCluster) []string {
	return strings.Fields(strings.ReplaceAll(c.Annotations[v1alpha1.AnnotationExclude], ",", " "))
}

// SetExcluded adds a timeline to the cluster's annotation, or removes it. The other entries stay.
func SetExcluded(c *v1alpha1.EtcdCluster, timeline etcd.ClusterID, isExcluded bool) {
	entries := slices.DeleteFunc(listAnnotated(c), func(entry string) bool { return entry == timeline.String() })
	if isExcluded {
		entries = append(entries, timeline.String())
	}

	if len(entries) == 0 {
		delete(c.Annotations, v1alpha1.AnnotationExclude)
		return
	}
	metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationExclude, strings.Join(entries, ","))
}

// CanExcludeInSpec reports whether the API server accepts spec.bootstrap.restore.exclude without another change of the spec.
func CanExcludeInSpec(c *v1alpha1.EtcdCluster) bool {
	b := c.Spec.Bootstrap
	return b != nil && b.Restore != nil && b.Restore.BackupName == ""
}
