package bounds

import "time"

// Limits on a response from an agent or from etcd. For comparison, the report or member list of nine members with the
// longest names that Kubernetes allows has 6 KiB and 150 values.
const (
	// MaxResponseBytes is the maximum size of a response after decompression.
	MaxResponseBytes = 64 << 10
	// MaxValues is the maximum number of values in a response. An empty value takes two bytes on the wire, but a
	// hundred or more in memory.
	MaxValues = 2048
	// MaxItems is the maximum length of each list in a response.
	MaxItems = 64
	// MaxTextBytes is the maximum length of each string. It matches the limit of a message in an Event or in a
	// member's status.
	MaxTextBytes = 1024
	// MaxHeaderBytes is the maximum size of the headers. It also limits gRPC errors, which are sent as headers.
	MaxHeaderBytes = 16 << 10
)

// MaxAuthResponseBytes replaces MaxResponseBytes for etcd's lists of users and roles. Each of 500 EtcdUsers can have three roles.
const MaxAuthResponseBytes = 96 << 10

// MaxSecretBytes limits how much data of one Secret is kept in memory. A bundle of all public CAs is smaller.
const MaxSecretBytes = 256 << 10

// MaxSecretCacheBytes limits the cached Secrets of one namespace, including their keys and annotations. It is enough
// for hundreds of clusters. Secrets that do not fit are read each time they are needed.
const MaxSecretCacheBytes = 16 << 20

// Timeouts for a complete call, even if data keeps arriving, so that one unresponsive cluster cannot block a worker.
// Writes get more time, because they return only after the change is durable on one disk or a quorum of disks, and
// because a failed write may still have been applied.
const (
	AgentReadTimeout  = time.Second
	AgentWriteTimeout = 5 * time.Second
	EtcdReadTimeout   = 2 * time.Second
	EtcdWriteTimeout  = 5 * time.Second
	// HashKeysTimeout covers all members of a drill's cluster, which hash their keys one member at a time. The time
	// to read their databases is added to it.
	HashKeysTimeout = 3 * time.Minute
)

// The rate limit for data received on one connection, whether requested or not. For comparison, a bootstrapping
// cluster is queried twenty times per second, which amounts to 120 KiB/s.
const (
	burstBytes     = 1 << 20
	bytesPerSecond = 256 << 10
)

// MaxEventListBytes is the maximum size of a list of Events or ResourceQuotas. A user with write access to a namespace
// can create any number of Events of a megabyte each.
const MaxEventListBytes = 1 << 20

// The rate limit for reconciles of one cluster. A rollout of nine members uses half of the burst.
const (
	ReconcileBurst      = 1000
	ReconcilesPerSecond = 2
)
