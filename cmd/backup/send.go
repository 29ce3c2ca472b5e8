package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

// agentRequestTimeout limits each request to an agent, except the snapshot upload.
const agentRequestTimeout = 10 * time.Second

// memberVolume is a member's volume that receives a snapshot through the member's agent.
type memberVolume struct {
	host, id string
	client   *memberclient.Client
}

// Name implements job.Target.
func (v memberVolume) Name() string { return v.host }

// Put implements job.Target.
func (v memberVolume) Put(ctx context.Context, plain backupformat.Content, body io.Reader) error {
	_, err := v.client.PutSnapshot(ctx, memberapi.SnapshotRequest{VolumeID: v.id, Size: plain.Size, SHA256: plain.SHA256}, body)
	if refusal, ok := errors.AsType[*memberapi.Refusal](err); ok && slices.Contains(permanentRefusals, refusal.Reason) {
		return backupformat.SnapshotRefused.Errorf("%w", err)
	}
	return err
}

// permanentRefusals are the refusals of a snapshot that last until the user changes something.
var permanentRefusals = []memberapi.Reason{
	memberapi.ReasonOlderData, memberapi.ReasonNewerData, memberapi.ReasonCorruptSnapshot, memberapi.ReasonNoRoom, memberapi.ReasonVolumeUnusable,
}

func runSend(ctx context.Context, o *options, result *backupformat.Result) error {
	config, err := loadControlTLS(o.controlTLSDir, "restore")
	if err != nil {
		return backupformat.BadRequest.Errorf("%w", err)
	}
	var targets []job.Target
	for _, t := range o.volumes {
		t.client = memberclient.New(t.host, t.host, config, agentRequestTimeout)
		defer t.client.Close()
		targets = append(targets, t)
	}
	err = o.readBackup(ctx, result, func(st *store.Store, identities stream.Identities) (job.FetchResult, error) {
		return job.Send(ctx, st, o.selector, identities, targets)
	})
	if result.StoreEmpty = o.allowEmpty && errors.Is(err, job.ErrStoreEmpty); result.StoreEmpty {
		return nil
	}
	return err
}

// parseVolumes parses a comma-separated list of HOST:PORT=VOLUME. PORT must be the agents' control port.
func parseVolumes(text string) ([]memberVolume, error) {
	var volumes []memberVolume
	for entry := range strings.SplitSeq(text, ",") {
		address, id, ok := strings.Cut(entry, "=")
		host, port, err := net.SplitHostPort(address)
		if !ok || id == "" || err != nil || port != strconv.Itoa(memberapi.Port) {
			return nil, fmt.Errorf("want comma-separated HOST:%d=VOLUME, not %q", memberapi.Port, entry)
		}
		volumes = append(volumes, memberVolume{host: host, id: id})
	}
	return volumes, nil
}
