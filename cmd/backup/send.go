package main

import (
	"context"
	"fmt"
	"io"
	"net"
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

// askTimeout bounds what is asked of an agent beside the snapshot itself.
const askTimeout = 10 * time.Second

// volume is one volume of a member.
type volume struct {
	host, id string
	client   *memberclient.Client
}

// Name implements job.Target.
func (v volume) Name() string { return v.host }

// Put implements job.Target.
func (v volume) Put(ctx context.Context, plain backupformat.Content, body io.Reader) error {
	_, err := v.client.PutSnapshot(ctx, memberapi.SnapshotRequest{VolumeID: v.id, Size: plain.Size, SHA256: plain.SHA256}, body)
	return err
}

func send(ctx context.Context, o *options, result *backupformat.Result) error {
	config, err := controlTLS(o.controlTLS)
	if err != nil {
		return backupformat.BadRequest.Errorf("%w", err)
	}
	var targets []job.Target
	for _, t := range o.volumes {
		t.client = memberclient.New(t.host, t.host, config, askTimeout)
		defer t.client.Close()
		targets = append(targets, t)
	}
	return o.got(ctx, result, func(st *store.Store, identities stream.Identities) (job.Fetched, error) {
		return job.Send(ctx, st, o.which, identities, targets)
	})
}

// parseVolumes reads HOST:PORT=VOLUME,... The port is the one that agents have.
func parseVolumes(text string) ([]volume, error) {
	var all []volume
	for entry := range strings.SplitSeq(text, ",") {
		address, id, ok := strings.Cut(entry, "=")
		host, port, err := net.SplitHostPort(address)
		if !ok || id == "" || err != nil || port != strconv.Itoa(memberapi.Port) {
			return nil, fmt.Errorf("want comma-separated HOST:%d=VOLUME, not %q", memberapi.Port, entry)
		}
		all = append(all, volume{host: host, id: id})
	}
	return all, nil
}
