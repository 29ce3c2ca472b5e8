package realetcd

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// SaveSnapshot does what etcdctl snapshot save does. It returns the path and the content of the file.
func SaveSnapshot(t testing.TB, etcd *clientv3.Client) (path string, content []byte) {
	t.Helper()
	stream, err := etcd.Snapshot(t.Context()) // The client of etcd 3.5 has no other method.
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	path = filepath.Join(t.TempDir(), "nightly.db")
	if content, err = io.ReadAll(stream); err == nil {
		err = os.WriteFile(path, content, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path, content
}
