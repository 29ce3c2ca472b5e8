package etcdcluster

import (
	"strconv"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// These values duplicate the operator's, which the plugin must not import. TestNames verifies that they match.
const (
	// MemberContainer is the name of the container that runs etcd in a member's pod.
	MemberContainer = "member"
	// InputsAnnotation holds spec.podTemplate as JSON, including the values of environment variables.
	InputsAnnotation = v1alpha1.GroupName + "/inputs"
)

// MemberLabels returns the labels that select the member pods of a cluster.
func MemberLabels(cluster string) map[string]string {
	return map[string]string{v1alpha1.LabelCluster: cluster, "app.kubernetes.io/component": "member"}
}

// IsMemberPVC reports whether a member of a new cluster would mount the PVC with this name.
func IsMemberPVC(cluster, pvcName string) bool {
	ordinal, ok := strings.CutPrefix(pvcName, "data-"+cluster+"-")
	_, err := strconv.ParseUint(ordinal, 10, 8)
	return ok && err == nil
}
