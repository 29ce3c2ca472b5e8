package member

import (
	"errors"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/member/volume"
)

// TestStoppedBeforeTheVersionIsDecided verifies that the placeholder version of a new cluster is not mistaken for data
// of etcd 3.0.
func TestStoppedBeforeTheVersionIsDecided(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	updateDatabase(t, p.layout().Database(), func(tx *bbolt.Tx) error {
		return errors.Join(putEntry(volume.ClusterBucket, "clusterVersion", "3.0.0")(tx), tx.Bucket(volume.MetaBucket).Delete([]byte("storageVersion")))
	})
	if disk := p.inspect(); disk.Database.IsTooOld(disk.Binary) {
		t.Fatal("the data is taken for that of etcd 3.0")
	}
	startReady(p)
	requireKey(t, p, "key-49")
	waitFor(t, "etcd to decide on its version", func() bool {
		version := p.report().Etcd.Version
		return version != "" && version != "3.0.0"
	})
}
