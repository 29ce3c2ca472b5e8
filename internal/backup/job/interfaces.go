package job

import (
	"context"
	"io"
	"time"

	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// Source is the etcd cluster to back up. etcdclient.Reader implements it.
type Source interface {
	// Members returns the member list. The read is linearizable, so success shows that the cluster has quorum.
	Members(ctx context.Context) (etcdclient.MemberList, error)
	// Statuses returns the status of each member that responds.
	Statuses(ctx context.Context) ([]etcdclient.MemberStatus, error)
	HashKV(ctx context.Context, endpoint string, revision int64) (etcdclient.HashKV, error)
	Snapshot(ctx context.Context, endpoint string) (etcdclient.Snapshot, error)
	// Activities returns the counters of each member that responds, by endpoint.
	Activities(ctx context.Context) map[string]etcdclient.Activity
}

// Store is the object storage that holds backups. store.Store implements it and documents the methods.
type Store interface {
	Check(ctx context.Context) error
	Put(ctx context.Context, key string, ifAbsent bool, write func(io.Writer) error) error
	PutBytes(ctx context.Context, key string, ifAbsent bool, text []byte) error
	Get(ctx context.Context, key string) (io.ReadCloser, store.Object, error)
	GetFile(ctx context.Context, key string) (store.File, store.Object, error)
	GetBytes(ctx context.Context, key string, limit int64) ([]byte, error)
	Stat(ctx context.Context, key string) (store.Object, error)
	List(ctx context.Context, prefix string, yield func(store.Object) bool) error
	ListDirectories(ctx context.Context, prefix string) ([]string, error)
	Delete(ctx context.Context, key string) error
	AbortUploads(ctx context.Context, prefix string, before time.Time) (int, error)
	URL(key string) string
	IsRemote() bool
	Trouble() string
}
