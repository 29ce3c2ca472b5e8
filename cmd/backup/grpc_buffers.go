package main

import (
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/mem"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// A snapshot comes in messages of a little more than 32 KiB from plain etcd, and in larger ones from a member. gRPC's next size
// of buffer is 1 MiB, and it clears all of that for each message. These are its own sizes, and two for snapshots. gRPC takes
// them only before it is used.
func init() {
	experimental.SetDefaultBufferPool(mem.NewTieredBufferPool(256, 4<<10, 16<<10, 32<<10, 64<<10, etcd.MaxPiece, 1<<20))
}
