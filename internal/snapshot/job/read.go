package job

import (
	"context"
	"fmt"
	"io"

	"github.com/quorate/quorate/internal/snapshot"
	"github.com/quorate/quorate/internal/snapshot/stream"
)

// Read reads a backup through and keeps nothing: it succeeds only when every byte was
// verified.
func Read(ctx context.Context, st Store, which Which, ids stream.Identities) (Fetched, error) {
	from, fetched, err := Open(ctx, st, which, ids)
	if err != nil {
		return Fetched{}, err
	}
	defer func() { _ = from.Close() }()
	if _, err := io.Copy(io.Discard, from); err != nil {
		return Fetched{}, fmt.Errorf("read %s: %w", fetched.Key, err)
	}
	fetched.Plain = from.Sums().Plain
	if which.SHA256 != "" && fetched.Plain.SHA256 != which.SHA256 { // a file has no manifest that says so beforehand
		return Fetched{}, snapshot.NotTrusted.Errorf("%s has changed since it was verified: its SHA-256 is %s, and was %s. Restore from a copy that nothing overwrites", st.Where(fetched.Key), fetched.Plain.SHA256, which.SHA256)
	}
	return fetched, nil
}
