package job

import (
	"context"
	"fmt"
	"io"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// verify reads back all that was written and compares it with what was sent. It
// returns the store's tag for what it has read.
func verify(ctx context.Context, st Store, m backupformat.Manifest, o SaveOptions) (string, error) {
	if o.Verification == backupformat.VerificationNone {
		data, err := st.Stat(ctx, m.Data())
		if err != nil {
			return "", err
		}
		return data.Tag, sized(st, m, data)
	}
	from, data, err := st.Get(ctx, m.Data())
	if err != nil {
		return "", fmt.Errorf("read %s back: %w", m.Name, err)
	}
	defer func() { _ = from.Close() }()
	if err := sized(st, m, data); err != nil {
		return "", err
	}
	stored := o.Pace.Of(ctx, from)
	if o.Keep == "" && m.Encryption != nil && o.Identities.Empty() {
		// Who may only write compares the very bytes that were written.
		err = stream.Compare(stored, m.Stored)
	} else {
		err = decode(stored, m, o.Identities, o.Keep)
	}
	if err != nil {
		return "", fmt.Errorf("read %s back: %w", m.Name, err)
	}
	return data.Tag, nil
}

func sized(st Store, m backupformat.Manifest, data store.Object) error {
	if data.Size != m.Stored.Size {
		return backupformat.Damaged.Errorf("%s has %d bytes, and its manifest says %d: one of the two is damaged, or they are of two backups", st.Where(m.Data()), data.Size, m.Stored.Size)
	}
	return nil
}

// drain reads to the end, in larger pieces than io.Discard.
func drain(from io.Reader) error {
	_, err := io.CopyBuffer(struct{ io.Writer }{io.Discard}, from, make([]byte, copySize))
	return err
}

// decode reads a backup's data to its end, into a file where one is named.
func decode(from io.Reader, m backupformat.Manifest, ids stream.Identities, to string) error {
	plain, err := stream.NewReader(from, m, ids)
	if err != nil {
		return err
	}
	defer plain.Close()
	if to == "" {
		return drain(plain)
	}
	return keep(to, plain)
}
