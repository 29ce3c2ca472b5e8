package main

import (
	"context"
	"errors"
	"flag"
	"runtime/debug"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/archiver"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/cgroup"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

const (
	// archiveGCPercent keeps the heap close to its live size. That is cheap, because segments contain no pointers.
	archiveGCPercent = 25
	// memoryPerBatchByte leaves room for all copies of a huge revision. A larger one is a gap, instead of a crash at every start.
	memoryPerBatchByte = 6
)

func (o *options) bindArchiveFlags(flags *flag.FlagSet) {
	o.timeout = 0
	flags.StringVar(&o.archiver.Namespace, "namespace", "", "namespace of the EtcdCluster")
	flags.StringVar(&o.archiver.Cluster, "cluster", "", "name of the EtcdCluster")
	flags.StringVar(&o.archiver.ScheduleUID, "schedule-uid", "", "UID of the EtcdBackupSchedule that owns the segments")
	flags.StringVar(&o.archiver.ID, "id", "", "name of this archiver in the members' reports")
	flags.DurationVar(&o.archiver.Interval, "interval", 5*time.Second, "longest time for which a write waits for its segment")
	flags.Func("members", "comma-separated hosts of the members", func(s string) error {
		o.archiver.Members = strings.FieldsFunc(s, func(r rune) bool { return r == ',' })
		return nil
	})
	flags.StringVar(&o.controlTLSDir, "control-tls", "", "directory with archive.crt, archive.key and control-ca.crt for the members' control port")
	o.bindTimelineFlag(flags)
	o.bindCompressionFlag(flags)
}

func (o *options) validateArchive() error {
	a := o.archiver
	_, hasValidKeys := backupformat.ParseSegmentKey(backupformat.SegmentName{Namespace: a.Namespace, Cluster: a.Cluster, ScheduleUID: a.ScheduleUID}.Key())
	switch {
	case !hasValidKeys:
		return errors.New("archive needs a valid --namespace, --cluster and --schedule-uid")
	case o.timeline.ID == 0 || len(a.Members) == 0 || o.controlTLSDir == "":
		return errors.New("archive needs --timeline, --members and --control-tls")
	case a.Interval <= 0 || len(a.ID) > memberapi.MaxArchiverIDBytes:
		return errors.New("archive needs a positive --interval, and an --id of at most 64 characters")
	}
	return nil
}

// runArchive never succeeds, because Kubernetes would not replace the pod of a Job that is complete.
func runArchive(ctx context.Context, o *options, _ *backupformat.Result) error {
	if _, err := loadControlTLS(o.controlTLSDir, "archive"); err != nil { // No agent could report this.
		return backupformat.BadRequest.Errorf("%w", err)
	}
	a := o.archiver
	a.Timeline, a.Log, a.LoadKeys, a.MaxBatchBytes = o.timeline, o.log, o.loadArchiveKeys, cgroup.MemoryLimit()/memoryPerBatchByte
	a.OpenStore = func(ctx context.Context) (archiver.Store, error) { return store.Open(ctx, o.store) }
	a.Connect = func(host string) (archiver.Agent, error) {
		config, err := loadControlTLS(o.controlTLSDir, "archive")
		if err != nil {
			return nil, err
		}
		return memberclient.New(host, host, config, agentRequestTimeout), nil
	}
	defer debug.SetGCPercent(debug.SetGCPercent(archiveGCPercent))
	if err := archiver.Run(ctx, a); err != nil {
		return err
	}
	return errors.New("the archiver was told to stop. Its next pod continues the archive")
}

func (o *options) loadArchiveKeys() (keys archiver.Keys, err error) {
	keys.Stream.Compression, keys.Trust.Encrypted = o.save.Stream.Compression, o.ageDir != ""
	if keys.Stream.Recipients, keys.Identities, err = o.loadAgeKeys(true); err != nil {
		return keys, err
	}
	if !keys.Identities.Empty() && !keys.Identities.Match(keys.Stream.Recipients.PublicKeys()) {
		if !o.offlineIdentities {
			return keys, backupformat.WrongKey.Errorf("no identity belongs to a recipient, so a restore could not decrypt the segments. " +
				"Fix the Secret that encryption.secretName names")
		}
		keys.Identities = stream.Identities{} // The Secret has only the identities of older backups.
	}
	if o.signingDir != "" { // The key of a Job would mean nothing to a restore.
		if keys.Signer, err = o.loadSigningKey(); err != nil {
			return keys, err
		}
	}
	keys.Trust.SignedBy, err = o.loadTrustedKeys()
	return keys, err
}
