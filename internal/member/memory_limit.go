package member

import (
	"context"
	"os"
	"runtime/debug"
	"time"

	"github.com/quorate/quorate/internal/lib/cgroup"
)

// FollowMemoryLimit keeps Go's soft memory limit equal to the container's limit, also after an in-place resize, until
// ctx is done. It does nothing if GOMEMLIMIT is set.
func FollowMemoryLimit(ctx context.Context) {
	if os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	for {
		debug.SetMemoryLimit(cgroup.MemoryLimit())
		select {
		case <-ctx.Done():
			return
		case <-time.After(30 * time.Second):
		}
	}
}
