package storage

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"
)

func TestSize(t *testing.T) {
	for request, want := range map[int64]int64{
		1:             MinSizeBytes,
		64 << 20:      MinSizeBytes,
		MinSizeBytes:  MinSizeBytes,
		1 << 30:       1 << 30,
		1<<30 + 1:     1<<30 + 4096,
		5_000_000_000: 5_000_003_584,
	} {
		if got := roundUpSize(request); got != want {
			t.Errorf("%d: got %d, want %d", request, got, want)
		}
	}
}

func TestRootIsMounted(t *testing.T) {
	if mounted, err := isMounted("/proc"); err != nil || !mounted {
		t.Errorf("/proc: %t, %v", mounted, err)
	}
	if mounted, err := isMounted(t.TempDir()); err != nil || mounted {
		t.Errorf("a plain folder: %t, %v", mounted, err)
	}
}

// TestLockSkipsDeletedVolume verifies that withLock skips a volume that is deleted during the wait. This happens when
// `up` repairs the cluster while the provisioner deletes a volume.
func TestLockSkipsDeletedVolume(t *testing.T) {
	v := Volume{Dir: t.TempDir(), Name: "pvc-1"}
	if err := os.WriteFile(v.File(), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	waiterResult := make(chan error)
	err := v.withLock(t.Context(), func() error {
		go func() {
			waiterResult <- v.withLock(context.Background(), func() error { return errors.New("the callback ran for a deleted volume") })
		}()
		select {
		case err := <-waiterResult:
			t.Errorf("the second caller did not wait for the lock: %v", err)
		case <-time.After(50 * time.Millisecond): // the second caller is still blocked, as expected
		}
		return os.Remove(v.File())
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := <-waiterResult; err != nil {
		t.Error(err)
	}
	if err := v.withLock(t.Context(), func() error { return errors.New("the callback ran for a missing volume") }); err != nil {
		t.Error(err)
	}
}
