package etcdcluster

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// IsRotatingCAs reports whether a CA rotation is incomplete. The cluster is ready between the stages of a rotation.
func IsRotatingCAs(c *v1alpha1.EtcdCluster) bool {
	// The operator clears completedCARotation when the annotation changes. An automatic rotation has no annotation.
	if strings.TrimSpace(c.Annotations[v1alpha1.AnnotationRotateCA]) != "" && c.Status.CompletedCARotation == "" {
		return true
	}
	return slices.ContainsFunc(c.Status.Conditions, func(condition metav1.Condition) bool {
		return condition.Reason == string(reason.RotatingCertificateAuthorities)
	})
}
