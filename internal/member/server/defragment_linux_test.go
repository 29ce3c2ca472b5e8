package server

import (
	"testing"

	"go.uber.org/zap"

	"github.com/quorate/quorate/test/pagecache"
)

func TestDefragmentationOfAColdDatabase(t *testing.T) {
	t.Parallel()
	s := startSingleMember(t)
	pagecache.RequireReadAhead(t, s.Server, func() {
		var d Defragmenter
		d.run(s, zap.NewNop())
		if _, last := d.Status(); last.Error != "" {
			t.Error(last.Error)
		}
	})
}
