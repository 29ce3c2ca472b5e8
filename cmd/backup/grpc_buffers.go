package main

import (
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/mem"
)

// etcd sends a snapshot in messages of a little more than 32 KiB. gRPC's next size of buffer is 1 MiB, and it clears all of
// that for each message. These are its own sizes, and 64 KiB. gRPC takes them only before it is used.
func init() {
	experimental.SetDefaultBufferPool(mem.NewTieredBufferPool(256, 4<<10, 16<<10, 32<<10, 64<<10, 1<<20))
}
