package explorer

import (
	"errors"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// maxFolderReads limits the concurrent exports and recursive listings on one target.
const maxFolderReads = 2

// FolderLine is one line of an export or of a recursive listing. Only the last line has Revision, so a response without
// it is incomplete.
type FolderLine struct {
	Keys     []FolderKey `json:"keys,omitempty"`
	Revision int64       `json:"revision,omitempty"`
	Error    *Error      `json:"error,omitempty"`
}

// FolderKey is a key of a folder. A listing sets only Key.
type FolderKey struct {
	Key   string `json:"key"`
	Bytes string `json:"bytes,omitempty"`
	// Masked is true if Bytes is omitted because it contains Secret data. An export has no option to reveal it.
	Masked bool `json:"masked,omitempty"`
	Leased bool `json:"leased,omitempty"`
}

func (c *call) serveKeys() error { return c.streamFolder("list", false) }

func (c *call) serveExport() error { return c.streamFolder("export", true) }

// streamFolder sends all keys under a prefix, as of one revision.
func (c *call) streamFolder(verb string, withValues bool) error {
	p := c.params()
	options := keyspace.ScanOptions{Prefix: p.decoded("prefix"), Values: withValues}
	if p.err != nil {
		return p.err
	}
	release, err := c.limits.acquire("exports and folder previews", c.resolved.ID, maxFolderReads)
	if err != nil {
		return err
	}
	defer release()
	c.audit(verb, options.Prefix)
	revision, err := c.Scan(c.r.Context(), options, func(batch []keyspace.KeyValue, _ int64) (err error) {
		keys := make([]FolderKey, len(batch))
		for i, kv := range batch {
			if keys[i].Key = encodeBase64(kv.Key); !withValues {
				continue
			}
			if keys[i].Masked, err = c.hasSecrets(kv.Value); err != nil {
				return err
			}
			if !keys[i].Masked {
				keys[i].Bytes, keys[i].Leased = encodeBase64(kv.Value), kv.Lease != 0
			}
		}
		return c.sendLine(FolderLine{Keys: keys})
	})
	if errors.Is(err, keyspace.ErrCompacted) {
		return Errorf(CodeCompacted, "etcd compacted revision %d while the folder was read. Try again, or choose a smaller folder.", revision)
	}
	if err != nil {
		return err
	}
	return c.sendLine(FolderLine{Revision: revision})
}
