package main

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// newArchivedStore returns a request that reads a backup and the archive of one later write, and the revision of that write.
func newArchivedStore(t *testing.T, volume string) (read request, revision int64) {
	source := startFilledMember(t, 0)
	archive, save, read := source.NewArchiveRequest("", 100*time.Millisecond), source.NewSaveRequest(), source.NewReadRequest()
	archive.Store, save.Store, read.Store = volumeStore(volume), volumeStore(volume), volumeStore(volume)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	exited := make(chan int)
	go func() { exited <- run(ctx, []string{archive.Encode()}, io.Discard) }()
	defer func() { cancel(); <-exited }()
	must(t, source.AwaitArchived(ctx, putValue(t, source.Etcd, "before")))
	runRequest(t, 0, save)
	revision = putValue(t, source.Etcd, "after")
	must(t, source.AwaitArchived(ctx, revision))
	return read, revision
}

// startKeepingPod runs both containers of a verification. finish passes an order unless that is nil, and waits for the second one.
func startKeepingPod(t *testing.T, read request, target moveTarget, keepFor time.Duration, sendCode int) (backupformat.Result, func(*backupformat.SendOrder)) {
	read.Paths.Scratch, read.Read = t.TempDir(), &backupformat.Read{KeepFor: keepFor}
	paths := backupformat.Paths{Scratch: read.Paths.Scratch, Control: filepath.Join(t.TempDir(), "control"), Order: filepath.Join(t.TempDir(), "order.json")}
	must(t, os.WriteFile(paths.Order, nil, 0o600)) // The kubelet writes an empty file for a missing annotation.
	done := make(chan struct{})
	go func() {
		defer close(done)
		runRequest(t, sendCode, request{Timeout: time.Minute, Paths: paths, Send: &backupformat.Send{KeptFor: keepFor}})
	}()
	t.Cleanup(func() { <-done })
	return runRequest(t, 0, read), func(order *backupformat.SendOrder) {
		if order != nil {
			text, err := json.Marshal(order)
			must(t, err)
			must(t, os.WriteFile(paths.Order+".next", text, 0o600))
			must(t, os.Rename(paths.Order+".next", paths.Order))
			time.Sleep(200 * time.Millisecond) // The kubelet may deliver the certificate after the order.
			must(t, os.Symlink(target.TLSDir, paths.Control))
		}
		<-done
	}
}

// TestMergeIsExactWhenKept verifies that agents receive from a kept file the very bytes of a repeated merge, which TestMergeIsExact of
// package member compares with etcd. The store is gone by then.
func TestMergeIsExactWhenKept(t *testing.T) {
	volume, target := t.TempDir(), newMoveTarget(t, 2)
	read, revision := newArchivedStore(t, volume)
	volumes := target.request(nil).Send.Volumes

	preview := read
	preview.Read, preview.Paths.Scratch = &backupformat.Read{SelectOnly: true}, "/no-room-for-a-merge"
	selected := runRequest(t, 0, preview)
	if selected.Fetch.Point == nil || selected.Fetch.Point.Revision != revision || selected.Fetch.Plain == nil {
		t.Fatalf("a dry run selects %+v, want revision %d", selected, revision)
	}

	_, finish := startKeepingPod(t, read, target, time.Millisecond, 0)
	finish(nil) // No order came in time.
	named := read
	named.Selection = selection{Name: selected.Fetch.Manifest.Name}
	result, finish := startKeepingPod(t, named, target, time.Millisecond, 0)
	if finish(nil); !result.Fetch.Kept {
		t.Error("a small backup is not kept")
	}
	_, finish = startKeepingPod(t, read, target, time.Hour, backupformat.ExitRefused)
	finish(&backupformat.SendOrder{Volumes: volumes, SHA256: strings.Repeat("0", 64)})
	target.awaitEmpty()

	verified, finish := startKeepingPod(t, read, target, time.Hour, 0)
	named.Selection.Point = verified.Fetch.Point
	if repeated := runRequest(t, 0, named); !verified.Fetch.Kept || *repeated.Fetch.Plain != *verified.Fetch.Plain {
		t.Fatalf("the verification has %+v, and a repeated merge %+v", verified, repeated.Fetch.Plain)
	}
	must(t, os.RemoveAll(volume))
	finish(&backupformat.SendOrder{Volumes: volumes, SHA256: verified.Fetch.Plain.SHA256})
	if target.awaitStaged(revision); target.Members[0].Report().Snapshot.SHA256 != verified.Fetch.Plain.SHA256 {
		t.Errorf("the agents have %+v, want %+v", target.Members[0].Report().Snapshot, verified.Fetch.Plain)
	}
}
