package plugin

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/keyspace"
	"github.com/quorate/quorate/test/realetcd"
)

// TestStillFenced: an import finds out that somebody has let the old etcd accept writes again, also behind its back.
func TestStillFenced(t *testing.T) {
	etcd, err := keyspace.Open(t.Context(), keyspace.Target{Endpoints: []string{realetcd.Cluster(t, "etcd-0")[0].Client}})
	must(t, err)
	t.Cleanup(etcd.Close)
	s := &source{set: &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "etcd"}}, etcd: etcd, fence: keyspace.NewFence(), login: &login{}}
	must(t, s.stopWrites(t.Context()))
	if err := s.stillFenced(t.Context()); err != nil {
		t.Error(err)
	}
	must(t, s.unfence(t.Context())) // as --undo does
	wantError(t, s.stillFenced(t.Context()), exitFailed, "accept writes again")
}
