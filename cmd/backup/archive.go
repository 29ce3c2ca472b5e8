package main

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/backup/archiver"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/cgroup"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

const (
	defaultArchiveInterval = 5 * time.Second
	// archivePatience is short, because the archiver then reports the cause, loads its Secrets again, and goes on.
	archivePatience = 2 * time.Second
	// memoryPerBatchByte leaves room for all copies of a huge revision. A larger one is a gap, instead of a crash at every start.
	memoryPerBatchByte = 6
)

// archive never succeeds, because Kubernetes would not replace the pod of a Job that is complete.
func (o *operation) archive(ctx context.Context) error {
	a := archiver.Options{
		Namespace: o.Cluster.Namespace, Cluster: o.Cluster.Name, Timeline: o.Timeline, ScheduleUID: o.Archive.ScheduleUID, ID: o.Archive.ID,
		Members: o.Archive.Members, Interval: cmp.Or(o.Archive.Interval, defaultArchiveInterval), MaxBatchBytes: cgroup.MemoryLimit() / memoryPerBatchByte,
		LoadKeys: o.loadArchiveKeys, Log: o.log,
	}
	_, hasValidKeys := backupformat.ParseSegmentKey(backupformat.SegmentName{Namespace: a.Namespace, Cluster: a.Cluster, ScheduleUID: a.ScheduleUID}.Key())
	if !hasValidKeys || a.Timeline.ID == 0 || len(a.Members) == 0 || a.Interval < 0 || len(a.ID) > memberapi.MaxArchiverIDBytes {
		return backupformat.BadRequest.Errorf("the request lacks a valid cluster, timeline, schedule, member, interval or ID")
	}
	if _, err := loadControlTLS(o.Paths.Control, "archive"); err != nil { // No agent could report this.
		return backupformat.BadRequest.Errorf("%w", err)
	}
	a.OpenStore = func(ctx context.Context) (archiver.Store, error) { return o.openStore(ctx) }
	a.Connect = func(host string) (archiver.Agent, error) {
		config, err := loadControlTLS(o.Paths.Control, "archive")
		if err != nil {
			return nil, err
		}
		return memberclient.New(host, host, config, agentRequestTimeout), nil
	}
	if err := archiver.Run(ctx, a); err != nil {
		return err
	}
	return errors.New("the archiver was told to stop. Its next pod continues the archive")
}

func (o *operation) loadArchiveKeys() (keys archiver.Keys, err error) {
	keys.Stream.Compression, keys.Trust.Encrypted = cmp.Or(o.Archive.Compression, backupformat.CompressionZstd), o.Paths.Age != ""
	if keys.Stream.Recipients, keys.Identities, err = o.loadAgeKeys(true); err != nil {
		return keys, err
	}
	if !keys.Identities.Empty() && !keys.Identities.Match(keys.Stream.Recipients.PublicKeys()) {
		return keys, backupformat.WrongKey.Errorf("no identity belongs to a recipient, so a restore could not decrypt the segments")
	}
	if o.Paths.Signing != "" { // The key of a Job would mean nothing to a restore.
		if keys.Signer, err = o.loadSigningKey(); err != nil {
			return keys, err
		}
	}
	keys.Trust.SignedBy, err = o.loadTrustedKeys()
	return keys, err
}
