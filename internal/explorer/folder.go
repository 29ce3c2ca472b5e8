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

// FolderKey is a key of a folder. Modified is its mod revision, and Size is that of its value, in bytes.
type FolderKey struct {
	Key      string `json:"key"`
	Modified int64  `json:"modified"`
	Size     int    `json:"size"`
	Leased   bool   `json:"leased,omitempty"`
	// Secret is true if the value contains Secret data.
	Secret bool `json:"secret,omitempty"`
	// Bytes is the value in base64url. A listing has none, and an export has Secret data only on request.
	Bytes string `json:"bytes,omitempty"`
}

// folderContent selects the values that are sent with the keys of a folder.
type folderContent int

const (
	noValues folderContent = iota
	valuesWithoutSecrets
	allValues
)

func (c *call) serveKeys() error { return c.streamFolder("list", noValues) }

// serveExport includes Secret data only with a parameter of its own, so that revealing a value never implies it.
func (c *call) serveExport() error {
	if c.r.URL.Query().Get("secrets") != "true" {
		return c.streamFolder("export", valuesWithoutSecrets)
	}

	if err := c.authorize(PermissionReveal); err != nil {
		return err
	}
	return c.streamFolder("export", allValues)
}

// streamFolder sends all keys under a prefix, as of one revision.
func (c *call) streamFolder(verb string, content folderContent) error {
	p := c.params()
	options := keyspace.ScanOptions{Prefix: p.decoded("prefix"), Values: true}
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
			if keys[i], err = c.describeFolderKey(kv, content); err != nil {
				return err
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

// describeFolderKey logs each key whose Secret data it includes.
func (c *call) describeFolderKey(kv keyspace.KeyValue, content folderContent) (FolderKey, error) {
	isSecret, err := c.hasSecrets(kv.Value)
	if err != nil {
		return FolderKey{}, err
	}

	key := FolderKey{Key: encodeBase64(kv.Key), Modified: kv.Modified, Size: len(kv.Value), Leased: kv.Lease != 0, Secret: isSecret}
	if content == noValues || isSecret && content != allValues {
		return key, nil
	}

	if isSecret {
		c.audit("reveal", kv.Key)
	}
	key.Bytes = encodeBase64(kv.Value)
	return key, nil
}
