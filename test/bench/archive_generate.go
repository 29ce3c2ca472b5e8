package main

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/test/realmember"
)

// storeKeys are the keys of an encrypted and signed store.
type storeKeys struct {
	stream     stream.Options
	identities stream.Identities
	signer     ed25519.PrivateKey
}

// writeStoreKeys creates keys, and writes them to dir as the files of their Secret.
func writeStoreKeys(dir string) (storeKeys, error) {
	identity, signer, err := realmember.WriteStoreKeys(dir)
	if err != nil {
		return storeKeys{}, err
	}

	recipients, recipientsErr := stream.ParseRecipients([]byte(identity.Recipient().String()))
	identities, identitiesErr := stream.ParseIdentities([]byte(identity.String()))
	return storeKeys{stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}, identities, signer}, cmp.Or(recipientsErr, identitiesErr)
}

// generatedArchive is the archive of a cluster that has written the same number of keys in each interval since an empty backup.
type generatedArchive struct {
	storeKeys
	// dir has the files of the store.
	dir      string
	base     backupformat.Manifest
	puts     int64
	newValue func() string
}

// write writes the segments from first up to, but not including, end.
func (a generatedArchive) write(ctx context.Context, first, end int64) error {
	var encoders errgroup.Group
	encoders.SetLimit(runtime.NumCPU())
	for i := first; i < end && ctx.Err() == nil; i++ {
		encoders.Go(func() error { return a.writeSegment(i) })
	}
	return cmp.Or(encoders.Wait(), ctx.Err())
}

// writeSegment writes segment i after an empty base. Its time is that of the call, because none may lie in the future.
func (a generatedArchive) writeSegment(i int64) error {
	base := a.base
	now, after := time.Now().UTC().Truncate(time.Millisecond), base.Revision+i*a.puts
	s := archive.Segment{Timeline: base.Timeline, Name: backupformat.SegmentName{
		Namespace: base.Cluster.Namespace, Cluster: base.Cluster.Name, Timeline: base.Timeline.ID, ScheduleUID: "u1",
		After: after, Last: after + a.puts, Time: now, Puts: a.puts,
	}}
	for revision := after + 1; revision <= s.Name.Last; revision++ {
		n := revision - base.Revision - 1
		value, err := proto.Marshal(&mvccpb.KeyValue{
			Key: fmt.Append(nil, "/load/", n%archiveKeys), Value: []byte(a.newValue()),
			CreateRevision: base.Revision + 1 + n%archiveKeys, ModRevision: revision, Version: 1 + n/archiveKeys,
		})
		if err != nil {
			return err
		}
		batch := records.Batch{After: revision - 1, Last: revision, Mark: records.Mark{Revision: revision, UnixMilli: now.UnixMilli()}}
		batch.Records.Add(records.RevisionKey(revision), value)
		s.Marks, s.Content = append(s.Marks, batch.Mark), batch.AppendTo(s.Content)
	}
	object, err := s.Encode(a.stream, a.signer)
	path := filepath.Join(a.dir, s.Name.Key())
	return cmp.Or(err, os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, object, 0o644)) // The store would sync each file.
}
