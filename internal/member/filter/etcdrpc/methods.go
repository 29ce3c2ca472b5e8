// Package etcdrpc names the methods of etcd, and reads its messages in each release line.
package etcdrpc

// The full names of the gRPC methods that the filter treats specially.
const (
	RangeMethod       = "/etcdserverpb.KV/Range"
	RangeStreamMethod = "/etcdserverpb.KV/RangeStream"
	TxnMethod         = "/etcdserverpb.KV/Txn"
	LoginMethod       = "/etcdserverpb.Auth/Authenticate"
	WatchMethod       = "/etcdserverpb.Watch/Watch"
	KeepAliveMethod   = "/etcdserverpb.Lease/LeaseKeepAlive"
	RevokeMethod      = "/etcdserverpb.Lease/LeaseRevoke"
	AlarmMethod       = "/etcdserverpb.Maintenance/Alarm"
)
