package etcd

import "hash/crc32"

// Fence identifies the CORRUPT alarm that stops all writes while a cluster is moved. etcd has no other read-only mode. The
// value is the member ID in that alarm: "quor" in ASCII, and 32 bits that identify the new EtcdCluster. Zero means no fence.
type Fence uint64

const fencePrefix = 0x71756f72

// FenceOf returns the fence of a move to the EtcdCluster with this UID.
func FenceOf(uid string) Fence { return fencePrefix<<32 | Fence(crc32.ChecksumIEEE([]byte(uid))) }

// Fence returns the fence that a CORRUPT alarm for this ID stands for, or zero if etcd raised the alarm itself.
func (id MemberID) Fence() Fence {
	if id>>32 != fencePrefix {
		return 0
	}
	return Fence(id)
}

// String returns the fence in hexadecimal.
func (f Fence) String() string { return MemberID(f).String() }

// MarshalText encodes the fence in hexadecimal, because JSON numbers lose precision for 64-bit values.
func (f Fence) MarshalText() ([]byte, error) { return MemberID(f).MarshalText() }

// UnmarshalText decodes a hexadecimal fence.
func (f *Fence) UnmarshalText(text []byte) error { return (*MemberID)(f).UnmarshalText(text) }
