package storeserver

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// DataDir is the directory in which a server stores its buckets. Its methods bypass the server.
type DataDir string

// fillerFileName is the file that Fill uses to occupy disk space. The server treats only directories as buckets, and
// ignores it.
const fillerFileName = ".filler"

// FlipBit flips one bit of an object on disk, and leaves its size, ETag and stored checksums unchanged. By default,
// the AWS SDK detects this for an object that was uploaded in a single request. Use Client.Tamper for corruption that
// only Quorate's own hashes detect.
func (d DataDir) FlipBit(bucket, key string, offset int64, bit uint) error {
	path := filepath.Join(string(d), bucket, filepath.FromSlash(key))
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	b := make([]byte, 1)
	_, err = file.ReadAt(b, offset)
	if err == nil {
		b[0] ^= 1 << (bit % 8)
		_, err = file.WriteAt(b, offset)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("flip a bit at %d of %s: %w", offset, path, err)
	}
	return nil
}

// FreeBytes returns the disk space that is available to a non-root user.
func (d DataDir) FreeBytes() (int64, error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(string(d), &s); err != nil {
		return 0, fmt.Errorf("measure %s: %w", d, err)
	}
	return int64(s.Bavail) * s.Bsize, nil
}

// maxFillBytes is more than any volume of a test has. On the embedded Kubernetes, a volume is a directory on the machine's own disk.
const maxFillBytes = 16 << 30

// Fill allocates all free disk space except leaveBytes, without writing data.
func (d DataDir) Fill(leaveBytes int64) error {
	free, err := d.FreeBytes()
	if err != nil {
		return err
	}
	if free <= leaveBytes {
		return nil
	}
	if free-leaveBytes > maxFillBytes {
		return fmt.Errorf("%s has %d GiB free, so it is no volume of its own. This test needs the local Kubernetes", d, free>>30)
	}

	file, err := os.OpenFile(d.fillerPath(), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err == nil {
		err = allocateSpace(file, info.Size(), free-leaveBytes)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("fill %s: %w", d, err)
	}
	return nil
}

// allocateSpace extends file by size bytes, or by as many as possible: an almost full file system reserves some space.
func allocateSpace(file *os.File, offset, size int64) error {
	const minStepBytes = 4 << 10
	for step := size; step >= minStepBytes; {
		switch err := syscall.Fallocate(int(file.Fd()), 0, offset, step); {
		case errors.Is(err, syscall.ENOSPC):
			step /= 2
		case err != nil:
			return err
		default:
			offset, size = offset+step, size-step
			step = min(step, size)
		}
	}
	return nil
}

// Release frees the space that Fill allocated.
func (d DataDir) Release() error {
	if err := os.Remove(d.fillerPath()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (d DataDir) fillerPath() string { return filepath.Join(string(d), fillerFileName) }
