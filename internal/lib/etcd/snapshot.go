package etcd

// etcd sends a snapshot in messages of a few bytes more than 32 KiB, and for each of them gRPC clears a buffer
// of 1 MiB at both ends. Quorate's members send larger ones to a client that asks for them.
const (
	// LargePieces is the gRPC metadata by which a client asks. Plain etcd ignores it.
	LargePieces = "quorate-large-pieces"
	// MaxPiece is the size of a large message at most, in bytes. With 1 MiB a backup is faster, and its Job takes 7 MiB more.
	MaxPiece = 256 << 10
)
