package etcd

// etcd streams a snapshot in messages slightly larger than 32 KiB, and gRPC clears a 1 MiB buffer for each message at
// both ends. Quorate's members send larger chunks if the client requests them.
const (
	// LargeChunksMetadataKey is the gRPC metadata key with which a client requests large chunks. Upstream etcd ignores it.
	LargeChunksMetadataKey = "quorate-large-pieces"
	// CRCMetadataKey, together with LargeChunksMetadataKey, requests a big-endian CRC-32C as the last message instead of the SHA-256, which
	// costs the member far more. A member that complies repeats the key in the header of its response.
	CRCMetadataKey = "quorate-crc"
	// MaxChunkBytes is the maximum size of a large message. With 1 MiB, a backup would be faster but its Job would use
	// 7 MiB more memory.
	MaxChunkBytes = 256 << 10
)
