package member

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

func openSnapshot(ctx context.Context, t *testing.T, c *clientv3.Client, metadataKeys ...string) pb.Maintenance_SnapshotClient {
	t.Helper()
	for _, key := range metadataKeys {
		ctx = metadata.AppendToOutgoingContext(ctx, key, "true")
	}
	stream, err := pb.NewMaintenanceClient(c.ActiveConnection()).Snapshot(ctx, &pb.SnapshotRequest{})
	must(t, err)
	return stream
}

// readMessages returns the content of a snapshot stream, and the size of its largest message.
func readMessages(t *testing.T, stream pb.Maintenance_SnapshotClient) (content []byte, largest int) {
	t.Helper()
	for {
		message, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return content, largest
		}
		must(t, err)
		content, largest = append(content, message.Blob...), max(largest, len(message.Blob))
	}
}

// TestOwnSnapshot verifies that only a client that asks gets large messages or a CRC, and that only root gets the data.
func TestOwnSnapshot(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKeys(t, p, 20, 64<<10)
	for name, c := range map[string]struct {
		keys            []string
		isLarge, hasCRC bool
	}{
		"etcd's call": {nil, false, false},
		"a move":      {[]string{etcd.LargeChunksMetadataKey}, true, false},
		"a backup":    {[]string{etcd.LargeChunksMetadataKey, etcd.CRCMetadataKey}, true, true},
	} {
		stream := openSnapshot(t.Context(), t, p.etcd(), c.keys...)
		content, largest := readMessages(t, stream)
		database := content[:len(content)/512*512]
		sum := sha256.Sum256(database)
		want := sum[:]
		if c.hasCRC {
			want = binary.BigEndian.AppendUint32(nil, crc32.Checksum(database, crc32.MakeTable(crc32.Castagnoli)))
		}
		header, err := stream.Header()
		if !bytes.Equal(content[len(database):], want) || largest > 32<<10 != c.isLarge || len(header.Get(etcd.CRCMetadataKey)) > 0 != c.hasCRC {
			t.Errorf("%s: messages of up to %d bytes end with %x, want %x. The header is %v: %v", name, largest, content[len(database):], want, header, err)
		}
		must(t, newCluster(t, 1)[0].stage(snapshotWithTrailer(database)))
	}
	p.enablePasswords()
	for user, want := range map[string]codes.Code{"root": codes.OK, "app": codes.PermissionDenied} {
		c := etcdClientWithTLS(t, p.cas.client.clientTLS(user), p)
		if _, err := openSnapshot(t.Context(), t, c, etcd.LargeChunksMetadataKey, etcd.CRCMetadataKey).Recv(); status.Code(err) != want {
			t.Errorf("%s: got %v, want %s", user, err, want)
		}
	}
}

// TestOwnSnapshotWithoutCertificate verifies that a caller without a certificate gets the data only with root's token, in gRPC and in JSON.
func TestOwnSnapshotWithoutCertificate(t *testing.T) {
	t.Parallel()
	runWithoutCertificate(t, func(t *testing.T, p *pod, _ func(*server.Config)) {
		requireAccess := func(user string, want bool) {
			c := p.httpClientsWithoutCert()["HTTP/1.1"]
			ctx := metadata.AppendToOutgoingContext(t.Context(), etcd.LargeChunksMetadataKey, "true")
			if user != "" {
				c.logIn(user)
				ctx = metadata.AppendToOutgoingContext(ctx, "token", c.token)
			}
			stream, err := pb.NewMaintenanceClient(p.dialWithoutCert()).Snapshot(ctx, &pb.SnapshotRequest{})
			if err == nil {
				_, err = stream.Recv()
			}
			if (err == nil) != want {
				t.Errorf("user %q in gRPC: %v", user, err)
			}
			r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, c.url+"/v3/maintenance/snapshot", strings.NewReader("{}"))
			must(t, err)
			if r.Header.Set("Grpc-Metadata-"+etcd.LargeChunksMetadataKey, "true"); user != "" {
				r.Header.Set("Authorization", c.token)
			}
			var body []byte
			response, err := c.http.Do(r)
			if err == nil {
				body, err = io.ReadAll(response.Body)
				_ = response.Body.Close()
			}
			if bytes.Contains(body, []byte(`"blob"`)) != want {
				t.Errorf("user %q in JSON: %.200s: %v", user, body, err)
			}
		}
		requireAccess("", false) // Authentication is off.
		p.enablePasswords()
		for _, user := range []string{"", "app", "root"} {
			requireAccess(user, user == "root")
		}
	})
}

// TestDefragmentWaitsForOwnSnapshot verifies that writes continue while a defragmentation waits for a backup.
func TestDefragmentWaitsForOwnSnapshot(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKeys(t, p, 24, 1<<20) // more than gRPC buffers
	stream := openSnapshot(t.Context(), t, p.etcd(), etcd.LargeChunksMetadataKey, etcd.CRCMetadataKey)
	p.succeed(stream.Recv())
	e := p.report().Etcd
	p.succeed(p.control().Defragment(t.Context(), memberapi.DefragmentRequest{ClusterID: e.ClusterID, MemberID: e.MemberID}))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 30 {
		p.succeed(p.etcd().Put(ctx, "meanwhile", "v"))
	}
	readMessages(t, stream)
	waitFor(t, "the defragmentation", func() bool { return p.report().Etcd.Defragmented != nil })
}
