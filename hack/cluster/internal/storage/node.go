package storage

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"
)

// AttachAll mounts every volume of a node that is not mounted, as after a reboot of the machine.
func AttachAll(ctx context.Context, dir string) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, v := range listVolumes(dir) {
		group.Go(func() error { return v.Attach(ctx) })
	}
	return group.Wait()
}

// DetachAll unmounts every volume of a node and frees its devices.
func DetachAll(ctx context.Context, dir string) error {
	var errs []error
	for _, v := range listVolumes(dir) {
		errs = append(errs, v.Detach(ctx))
	}
	return errors.Join(errs...)
}

// Destroy unmounts and deletes all volumes of a node.
func Destroy(ctx context.Context, dir string) error {
	if err := DetachAll(ctx, dir); err != nil {
		return err
	}
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("remove volumes: %w", err)
	}
	return nil
}

func listVolumes(dir string) []Volume {
	files, _ := filepath.Glob(filepath.Join(dir, "*.img"))
	result := make([]Volume, len(files))
	for i, f := range files {
		result[i] = Volume{Dir: dir, Name: strings.TrimSuffix(filepath.Base(f), ".img")}
	}
	return result
}
