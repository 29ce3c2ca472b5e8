package users

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestMovedClusterIsNotWoken verifies that the users of a cluster that has moved away name the new cluster, and do not advise waking.
func TestMovedClusterIsNotWoken(t *testing.T) {
	c := &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Hibernated: true}}
	c.Annotations = map[string]string{v1alpha1.AnnotationMovedTo: `{"fence":"71756f72cc0fc44b","namespace":"b","name":"new","open":true}`}

	if got := clusterHibernated(c).Message.String(); !strings.Contains(got, "EtcdCluster b/new") || strings.Contains(got, "spec.hibernated") {
		t.Errorf("got %q", got)
	}
}
