package plugin

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// These values duplicate the operator's, which the plugin must not import. TestNames verifies that they match.
const (
	// clientPort is etcd's client port.
	clientPort = 2379
	// memberContainer is the name of the container that runs etcd in a member's pod.
	memberContainer = "member"
	// inputsAnnotation holds spec.podTemplate as JSON, including the values of environment variables.
	inputsAnnotation = v1alpha1.GroupName + "/inputs"
)

// memberLabels returns the labels that select the member pods of a cluster.
func memberLabels(cluster string) map[string]string {
	return map[string]string{v1alpha1.LabelCluster: cluster, "app.kubernetes.io/component": "member"}
}

// peersService returns the name of the cluster's headless Service.
func peersService(cluster string) string { return cluster + "-peers" }

// clientService returns the name of the cluster's client Service.
func clientService(cluster string) string { return cluster + "-client" }

// isMemberPVC reports whether a member of a new cluster would mount the PVC with this name.
func isMemberPVC(cluster, pvcName string) bool {
	ordinal, ok := strings.CutPrefix(pvcName, "data-"+cluster+"-")
	_, err := strconv.ParseUint(ordinal, 10, 8)
	return ok && err == nil
}

// memberURL returns the in-cluster client URL of a member. The member's certificate is valid for its host name.
func memberURL(c *v1alpha1.EtcdCluster, pod string) string {
	scheme := "https"
	if c.Spec.TLS.Disabled {
		scheme = "http"
	}
	return fmt.Sprintf("%s://%s.%s.%s.svc:%d", scheme, pod, peersService(c.Name), c.Namespace, clientPort)
}
