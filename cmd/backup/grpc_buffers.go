package main

import (
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/mem"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// A snapshot arrives in messages of slightly more than 32 KiB from plain etcd, and in larger messages from a member.
// gRPC's next buffer size is 1 MiB, and it zeroes the entire buffer for each message. This pool adds two sizes for
// snapshots to gRPC's default sizes. It must be set before gRPC is used.
func init() {
	experimental.SetDefaultBufferPool(mem.NewTieredBufferPool(256, 4<<10, 16<<10, 32<<10, 64<<10, etcd.MaxChunkBytes, 1<<20))
}
