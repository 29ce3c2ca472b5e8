package act

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// recordVersion writes status.record.version.
func (a *Actor) recordVersion(ctx context.Context, s *Scope, step action.RecordVersion) error {
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Version = step.Version })
}

// markVersion copies status.record.version to PVCs.
func (a *Actor) markVersion(ctx context.Context, s *Scope, step action.MarkVersion) error {
	for _, observed := range s.PVCs {
		if !slices.Contains(step.PVCs, observed.Name) {
			continue
		}
		pvc := observed.DeepCopy()
		setVersionAnnotation(pvc, s.Cluster)
		if err := a.Patch(ctx, observed, pvc); err != nil {
			return fmt.Errorf("annotate claim %s: %w", pvc.Name, err)
		}
	}
	return nil
}

func setVersionAnnotation(pvc *corev1.PersistentVolumeClaim, c *v1alpha1.EtcdCluster) {
	delete(pvc.Annotations, v1alpha1.AnnotationVersion)
	if version := c.Status.Record.Version; version != "" {
		metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, v1alpha1.AnnotationVersion, version)
	}
}
