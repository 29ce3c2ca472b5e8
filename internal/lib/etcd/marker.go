package etcd

// QuorateMetadataKey is the gRPC header with which a member of Quorate answers a status request. Upstream etcd does not send it.
const QuorateMetadataKey = "quorate-member"

// RequestTimeMetadataKey is another header of that answer. It has the total time in nanoseconds that the member's etcd has taken for
// reads and writes of keys since its start.
const RequestTimeMetadataKey = "quorate-request-time"
