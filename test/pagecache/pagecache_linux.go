package pagecache

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"golang.org/x/sys/unix"
)

// RequireReadAhead fills the database and drops it from the page cache. It verifies that read does not fetch it page by page.
func RequireReadAhead(t *testing.T, server *etcdserver.EtcdServer, read func()) {
	t.Helper()
	const values, size = 256, 96 << 10
	c := v3client.New(server)
	for i := range values {
		_, err := c.Put(t.Context(), fmt.Sprint(i), strings.Repeat("v", size))
		must(t, err)
	}
	server.Backend().ForceCommit()
	evictFromPageCache(t, server.Cfg.BackendPath())

	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after unix.Rusage
	must(t, unix.Getrusage(unix.RUSAGE_THREAD, &before))
	read()
	must(t, unix.Getrusage(unix.RUSAGE_THREAD, &after))
	if faults, pages := int(after.Majflt-before.Majflt), values*size/os.Getpagesize(); faults > pages/2 {
		t.Errorf("the read waited %d times for the disk, for %d pages", faults, pages)
	}
}

// evictFromPageCache drops a file from the page cache. The kernel keeps mapped pages, so the function releases those first.
func evictFromPageCache(t *testing.T, path string) {
	t.Helper()
	mappings, err := os.ReadFile("/proc/self/maps")
	must(t, err)
	for line := range strings.Lines(string(mappings)) {
		if !strings.HasSuffix(line, path+"\n") {
			continue
		}
		var from, to uintptr
		_, err := fmt.Sscanf(line, "%x-%x", &from, &to)
		must(t, err)
		if _, _, errno := unix.Syscall(unix.SYS_MADVISE, from, to-from, unix.MADV_DONTNEED); errno != 0 {
			t.Fatal(errno)
		}
	}
	file, err := os.Open(path)
	must(t, err)
	must(t, unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED))
	must(t, file.Close())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
