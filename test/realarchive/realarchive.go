// Package realarchive writes backups and segments of a real etcd to a file store, at times that the test chooses.
package realarchive

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/backup/query/queryserver"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/test/realetcd"
)

var compressed = stream.Options{Compression: backupformat.CompressionZstd}

// Archive plays the archiver and the schedule of a cluster named demo.
type Archive struct {
	// Now is the time of the last mark.
	Now      time.Time
	Dir      string
	Timeline timeline.Record
	// Superseded lists the earlier timelines that StartQueries includes.
	Superseded []etcd.ClusterID

	t         testing.TB
	etcd      *clientv3.Client
	store     *store.Store
	namespace string
	stored    int64
	marks     []records.Mark
}

// New returns an archive in dir that has no segment yet.
func New(t testing.TB, client *clientv3.Client, dir, namespace string, now time.Time) *Archive {
	a := &Archive{Now: now.UTC().Truncate(time.Second), Dir: dir, t: t, etcd: client, namespace: namespace}
	resp, err := client.Get(t.Context(), "any")
	a.must(err)
	a.Timeline = timeline.Origin{}.Begin(etcd.ClusterID(resp.Header.ClusterId), 0)
	a.store, err = store.Open(t.Context(), store.Options{URL: "file://" + dir})
	a.must(err)
	t.Cleanup(func() { _ = a.store.Close() })
	return a
}

func (a *Archive) must(err error) {
	if a.t.Helper(); err != nil {
		a.t.Fatal(err)
	}
}

// Mark advances the time, and returns the current revision.
func (a *Archive) Mark(elapsed time.Duration) int64 {
	resp, err := a.etcd.Get(a.t.Context(), "any")
	a.must(err)
	a.Now = a.Now.Add(elapsed)
	a.marks = append(a.marks, records.Mark{Revision: resp.Header.Revision, UnixMilli: a.Now.UnixMilli()})
	return resp.Header.Revision
}

// Begin starts a period at the current revision, with a base. Writes since the last segment become a gap.
func (a *Archive) Begin(backup string) {
	a.marks = nil
	a.stored = a.Mark(0)
	a.StoreSegment()
	a.StoreBackup(backup)
}

// StoreSegment stores the records up to the last mark.
func (a *Archive) StoreSegment() backupformat.SegmentName {
	mark := a.marks[len(a.marks)-1]
	name := backupformat.SegmentName{
		Namespace: a.namespace, Cluster: "demo", Timeline: a.Timeline.ID, After: a.stored, Last: mark.Revision, Time: a.Now, ScheduleUID: "u1",
	}
	batch := records.Batch{After: name.After, Last: name.Last, Mark: mark}
	path, _ := realetcd.SaveSnapshot(a.t, a.etcd)
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true})
	a.must(err)
	defer db.Close()
	a.must(db.View(func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("key")).ForEach(func(key, value []byte) error {
			switch r := (records.Record{Key: key}); {
			case r.Revision() <= name.After || r.Revision() > name.Last:
				return nil
			case r.IsTombstone():
				name.Deletes++
			default:
				name.Puts++
			}
			batch.Records.Add(key, value)
			return nil
		})
	}))
	object, err := archive.Segment{Name: name, Timeline: a.Timeline, Marks: a.marks, Content: batch.AppendTo(nil)}.Encode(compressed, nil)
	a.must(err)
	a.must(a.store.PutBytes(a.t.Context(), name.Key(), false, object))
	a.stored, a.marks = name.Last, nil
	return name
}

// StoreBackup stores a backup with the time Now.
func (a *Archive) StoreBackup(name string) {
	source, err := etcdclient.NewReader(etcdclient.Target{Endpoints: a.etcd.Endpoints()})
	a.must(err)
	defer source.Close()
	saved, err := job.Save(a.t.Context(), source, a.store, job.SaveOptions{
		Name: backupformat.Name(a.namespace + "/demo/" + name + ".u1"), Timeline: a.Timeline, Stream: compressed, ToolVersion: "test",
		Cluster: backupformat.Cluster{Namespace: a.namespace, Name: "demo", ID: a.Timeline.ID.String()},
	})
	a.must(err)
	saved.Manifest.CreatedAt = a.Now
	text, err := backupformat.Encode(saved.Manifest)
	a.must(err)
	a.must(a.store.PutBytes(a.t.Context(), saved.Manifest.Name.ManifestKey(), false, text))
}

// StartQueries is an archived.StartFunc that serves the archive in this process.
func (a *Archive) StartQueries(ctx context.Context) (*query.Client, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	token := transfer.NewToken()
	server := &queryserver.Server{
		NewReader: func(backupformat.Selection) (job.Reader, error) { return job.Reader{Store: a.store}, nil }, TokenHash: token.Hash(), IdleTimeout: time.Hour,
	}
	go func() { _ = server.Serve(ctx, listener) }()
	client, err := query.Connect(ctx, func(context.Context) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }, token)
	if err == nil {
		client.Archive = query.Archive{Namespace: a.namespace, Cluster: "demo", Timelines: append([]etcd.ClusterID{a.Timeline.ID}, a.Superseded...)}
		client.Archive.Fork = query.Fork{Ancestors: a.Timeline.Ancestors, Revision: a.Timeline.ForkRevision}
	}
	return client, err
}

// Fetch writes the plain snapshot of a selection to a file.
func Fetch(ctx context.Context, reader job.Reader, selection backupformat.Selection, path string) error {
	src, _, err := reader.Open(ctx, selection)
	if err != nil {
		return err
	}
	defer func() { _ = src.Close() }()
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, src)
	return errors.Join(err, file.Close())
}
