package storeref

import (
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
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
	return append(excluded, strings.Fields(strings.ReplaceAll(c.Annotations[v1alpha1.AnnotationExclude], ",", " "))...)
}

// CanExcludeInSpec reports whether the API server accepts spec.bootstrap.restore.exclude without another change of the spec.
func CanExcludeInSpec(c *v1alpha1.EtcdCluster) bool {
	b := c.Spec.Bootstrap
	return b != nil && b.Restore != nil && b.Restore.BackupName == ""
}
