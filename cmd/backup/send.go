package main

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

// agentRequestTimeout limits each request to an agent, except the snapshot upload.
const agentRequestTimeout = 10 * time.Second

// memberVolume is a member's volume that receives a snapshot through the member's agent.
type memberVolume struct {
	host, id string
	client   *memberclient.Client
	staged   memberapi.Snapshot
}

// Name implements job.Target.
func (v *memberVolume) Name() string { return v.host }

// Fences implements job.MoveTarget.
func (v *memberVolume) Fences() []etcd.Fence { return v.staged.Fences }

// AcceptsZstd implements job.Target.
func (v *memberVolume) AcceptsZstd(ctx context.Context) (bool, error) {
	return v.client.AcceptsZstd(ctx)
}

// Put implements job.Target.
func (v *memberVolume) Put(ctx context.Context, upload job.Upload, body io.Reader) (err error) {
	request := memberapi.SnapshotRequest{VolumeID: v.id, Size: upload.Plain.Size, SHA256: upload.Plain.SHA256, IsCompressed: upload.IsCompressed}
	v.staged, err = v.client.PutSnapshot(ctx, request, body)
	switch refusal, ok := errors.AsType[*memberapi.Refusal](err); {
	case !ok || permanentRefusals[refusal.Reason] == (advice.Advice{}):
		return err
	case refusal.Reason == memberapi.ReasonCorruptSnapshot && request.SHA256 != "": // The member has checked a backup for the Job.
		return backupformat.Damaged.Errorf("snapshot is damaged: %w", err)
	default:
		return backupformat.Advise(backupformat.SnapshotRefused.Errorf("%w", err), permanentRefusals[refusal.Reason])
	}
}

// permanentRefusals are the refusals of a snapshot that last until the user changes something, with the advice for each.
var permanentRefusals = map[memberapi.Reason]advice.Advice{
	memberapi.ReasonOlderData: advice.ChangeVersion, memberapi.ReasonNewerData: advice.ChangeVersion,
	memberapi.ReasonNoRoom: advice.ExpandVolumes, memberapi.ReasonVolumeUnusable: advice.RepairNewVolume,
	memberapi.ReasonCorruptSnapshot: advice.UsePlainSnapshot,
}

// sendKept waits for the operator to name the volumes and the checksum, and then sends the file that the other container has kept.
func (o *operation) sendKept(ctx context.Context) error {
	order, err := o.keptFile().AwaitOrder(ctx, o.Send.KeptFor)
	if order == nil {
		return err
	}
	o.Send.Volumes, o.Selection.SHA256 = order.Volumes, order.SHA256
	o.awaitCertificate(ctx)
	return o.send(ctx, job.Reader{})
}

// awaitCertificate waits until the kubelet has mounted a certificate that is newer than the pod. It does so when the order changes the
// pod, or else at its next periodic sync. send reports a certificate that is still missing.
func (o *operation) awaitCertificate(ctx context.Context) {
	const timeout, interval = 2 * time.Minute, 50 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for ; ctx.Err() == nil; time.Sleep(interval) {
		if _, err := loadControlTLS(o.Paths.Control, "restore"); err == nil {
			return
		}
	}
}

func (o *operation) keptFile() job.KeptFile { return job.KeptFile{Paths: o.Paths, Log: o.log} }

// send fills the volumes from the reader, from the source of a move, or from a kept file.
func (o *operation) send(ctx context.Context, reader job.Reader) error {
	config, err := loadControlTLS(o.Paths.Control, "restore")
	if err != nil {
		return backupformat.BadRequest.Errorf("%w", err)
	}
	var targets []job.Target
	move := job.Move{Fence: o.Send.Fence, WithSource: o.withExternalSource, Log: o.log}
	for _, host := range slices.Sorted(maps.Keys(o.Send.Volumes)) {
		client := memberclient.New(host, host, config, agentRequestTimeout)
		defer client.Close()
		volume := &memberVolume{host: host, id: o.Send.Volumes[host], client: client}
		targets, move.Targets = append(targets, volume), append(move.Targets, volume)
	}
	if len(targets) == 0 {
		return backupformat.BadRequest.Errorf("the request names no volume")
	}
	if o.isMove() {
		return move.Run(ctx)
	}
	if o.Send.KeptFor != 0 {
		return o.keptFile().Send(ctx, o.Selection.SHA256, targets)
	}
	fetched, err := reader.Send(ctx, o.Selection, targets)
	if errors.Is(err, job.ErrStoreEmpty) && o.Send.AllowEmpty {
		return o.recordEmptyStore(ctx, reader)
	}
	return o.recordFetched(reader.Store, fetched, err)
}

// recordEmptyStore reports that the store has no backup of the cluster, unless the search for look-alikes fails.
func (o *operation) recordEmptyStore(ctx context.Context, reader job.Reader) (err error) {
	if o.Send.FindLookAlikes {
		o.result.Fetch.LookAlikes, err = reader.FindLookAlikes(ctx, o.Selection)
	}
	o.result.Fetch.StoreEmpty = err == nil
	return err
}

func (o *operation) isMove() bool { return o.Send != nil && o.Send.Fence != 0 }
