package member

import (
	"io"
	"testing"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.uber.org/zap"
)

// TestDownloadIsReported reads a snapshot that is larger than gRPC's buffers, a little at a time.
func TestDownloadIsReported(t *testing.T) {
	t.Parallel()
	p := newFormedCluster(t, 1)[0]
	putKeysParallel(t, p, 320, 100_000)
	download, err := p.etcd().Snapshot(t.Context())
	must(t, err)
	defer download.Close()
	waitFor(t, "a part, its rate and the size", func() bool {
		_, err := io.CopyN(io.Discard, download, 32<<10)
		must(t, err)
		s := p.report().Etcd.Sending
		return s != nil && s.BytesPerSecond > 0 && s.Bytes < s.TotalBytes && s.TotalBytes > 30_000_000
	})
	mustCall(t)(io.Copy(io.Discard, download))
	waitFor(t, "the end of the download", func() bool { return p.report().Etcd.Sending == nil })
}

// TestIncomingDatabaseIsReported lets etcd's own code receive a database at a learner.
func TestIncomingDatabaseIsReported(t *testing.T) {
	t.Parallel()
	_, p, req := newClusterWithLearner(t)
	p.start()
	p.joinAndRun(req)
	reader, writer := io.Pipe()
	defer writer.Close()
	go func() { _, _ = snap.New(zap.NewNop(), p.layout().SnapDir()).SaveDBFrom(reader, 1) }()
	var sent int64
	waitFor(t, "the bytes and their rate", func() bool {
		mustCall(t)(writer.Write(make([]byte, 1024)))
		sent += 1024
		r := p.report().Etcd.Receiving
		return r != nil && r.BytesPerSecond > 0 && 0 < r.Bytes && r.Bytes <= sent
	})
	writer.CloseWithError(io.ErrUnexpectedEOF)
	waitFor(t, "the end of the transfer", func() bool { return p.report().Etcd.Receiving == nil })
}
