package etcd

import (
	"fmt"
	"strconv"
)

// MemberID permanently identifies a member. The ID of a removed member is never reused, so a replacement gets a new
// one. Zero means unknown.
type MemberID uint64

// ClusterID identifies a cluster. etcd derives it from the initial cluster token and peer URLs. Zero means unknown.
type ClusterID uint64

// MemberName is the name that a member publishes when it first starts, and is empty until then. Quorate names each
// member after its pod.
type MemberName string

// PodName is the name of the Kubernetes pod in which a member runs.
type PodName string

// String returns the ID as etcd prints it: lower-case hexadecimal.
func (id MemberID) String() string { return strconv.FormatUint(uint64(id), 16) }

// MarshalText encodes the ID in hexadecimal, because JSON numbers lose precision for 64-bit values.
func (id MemberID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText decodes a hexadecimal ID.
func (id *MemberID) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(string(text), 16, 64)
	if err != nil {
		return fmt.Errorf("parse member ID %q: %w", text, err)
	}
	*id = MemberID(n)
	return nil
}

// String returns the ID as etcd prints it: lower-case hexadecimal.
func (id ClusterID) String() string { return strconv.FormatUint(uint64(id), 16) }

// MarshalText encodes the ID in hexadecimal, because JSON numbers lose precision for 64-bit values.
func (id ClusterID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText decodes a hexadecimal ID.
func (id *ClusterID) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(string(text), 16, 64)
	if err != nil {
		return fmt.Errorf("parse cluster ID %q: %w", text, err)
	}
	*id = ClusterID(n)
	return nil
}
