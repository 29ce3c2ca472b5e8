package etcd

// QuorateMetadataKey is the gRPC header with which a member of Quorate answers a status request. Upstream etcd does not send it.
const QuorateMetadataKey = "quorate-member"
