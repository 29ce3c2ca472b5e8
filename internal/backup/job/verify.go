package job

import (
	"context"
	"io"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// verifyUpload reads the stored data back and compares it with the manifest. It returns the tag of the data object. isOwn is
// true if this process has computed the manifest.
func verifyUpload(ctx context.Context, st Store, m backupformat.Manifest, o SaveOptions, isOwn bool) (string, error) {
	data, err := st.Stat(ctx, m.DataKey()) // If the object is replaced after this, Commit notices it by the tag.
	if err != nil {
		return "", addContext(err, "read %s back", m.Name)
	}
	src, read, err := st.Get(ctx, m.DataKey())
	if err != nil {
		return "", addContext(err, "read %s back", m.Name)
	}
	src = trackObject(ctx, src, read.Size)
	defer func() { _ = src.Close() }()
	if err := checkStoredSize(st, m, read); err != nil {
		return "", err
	}
	stored := o.RateLimit.WrapReader(ctx, src)
	if o.SnapshotPath == "" && m.Encryption != nil && o.Identities.Empty() {
		// Without a private key the data cannot be decrypted, so compare the stored bytes.
		err = stream.Compare(o.pacer.wrapReader(ctx, stored, busyReadBackBytesPerSecond), m.Stored)
	} else {
		err = decodeSnapshot(ctx, stored, m, o, isOwn)
	}
	if err != nil {
		return "", addContext(err, "read %s back", m.Name)
	}
	return data.Tag, nil
}

func checkStoredSize(st Store, m backupformat.Manifest, data store.Object) error {
	if data.Size != m.Stored.Size {
		return backupformat.Damaged.Errorf("%s has %d bytes, and its manifest says %d: one of the two is damaged, or they are of two backups",
			st.URL(m.DataKey()), data.Size, m.Stored.Size)
	}
	return nil
}

// drain reads src to the end, with a larger buffer than io.Discard uses.
func drain(src io.Reader) error {
	_, err := io.CopyBuffer(struct{ io.Writer }{io.Discard}, src, make([]byte, copyBufferSize))
	return err
}

// decodeSnapshot decodes and verifies all of a backup's data. It writes the plain snapshot to o.SnapshotPath unless that is empty.
func decodeSnapshot(ctx context.Context, src io.Reader, m backupformat.Manifest, o SaveOptions, isOwn bool) error {
	plain, err := stream.NewReader(src, m, o.Identities)
	if err != nil {
		return err
	}
	defer plain.Close()
	if isOwn { // The plain hash and zstd's checksum were computed from the same bytes.
		plain.SkipPlainHash()
	}
	paced := o.pacer.wrapReader(ctx, plain, busyReadBackBytesPerSecond)
	if o.SnapshotPath == "" {
		return drain(paced)
	}
	return writeFileAtomic(o.SnapshotPath, paced)
}
