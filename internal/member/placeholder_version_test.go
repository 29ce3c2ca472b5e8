package member

import (
	"errors"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/member/volume"
)

// A new cluster that stopped before etcd had decided on its version was once refused as one of etcd 3.0.
func TestStoppedBeforeTheVersionIsDecided(t *testing.T) {
	t.Parallel()
	p := grown(t)
	update(t, p.layout().Database(), func(tx *bbolt.Tx) error {
		return errors.Join(putting(volume.ClusterBucket, "clusterVersion", "3.0.0")(tx), tx.Bucket(volume.MetaBucket).Delete([]byte("storageVersion")))
	})
	if disk := p.inspect(); disk.Database.TooOld(disk.Binary) {
		t.Fatal("the data is taken for that of etcd 3.0")
	}
	startReady(p)
	wantKey(t, p, "key-49")
	waitFor(t, "etcd to decide on its version", func() bool {
		decided := p.report().Etcd.Version
		return decided != "" && decided != "3.0.0"
	})
}
