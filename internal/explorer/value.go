package explorer

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// withValue fetches a key and calls fn with it. It holds a read slot and the decode slot while fn runs, to limit
// memory use.
func (c *call) withValue(key string, revision int64, fn func(keyspace.KeyValue)) error {
	ctx := c.r.Context()
	if err := c.readSlots.Acquire(ctx, 1); err != nil {
		return err
	}
	defer c.readSlots.Release(1)
	kv, err := c.Get(ctx, key, revision)
	if err != nil {
		return err
	}
	return c.limits.withDecodeSlot(ctx, c.resolved.ID, func() { fn(kv) })
}

// parseValueQuery parses the parameters common to all requests for one value.
func (c *call) parseValueQuery() (key string, revision int64, visibility kubevalue.SecretVisibility, err error) {
	p := c.params()
	if key, revision = p.key(), p.number("revision"); p.err != nil {
		return "", 0, kubevalue.Masked, p.err
	}
	visibility, err = c.parseVisibility(key)
	return key, revision, visibility, err
}

// parseVisibility reveals the Secret data of key only if the user requests it and has the permission.
func (c *call) parseVisibility(key string) (kubevalue.SecretVisibility, error) {
	if c.r.URL.Query().Get("reveal") != "true" {
		return kubevalue.Masked, nil
	}
	if err := c.authorize(PermissionReveal); err != nil {
		return kubevalue.Masked, err
	}
	c.audit("reveal", key)
	return kubevalue.Revealed, nil
}

func (c *call) serveValue() error {
	key, revision, visibility, err := c.parseValueQuery()
	if err != nil {
		return err
	}
	c.audit("get", key)
	var body []byte
	err = c.withValue(key, revision, func(kv keyspace.KeyValue) { body, err = json.Marshal(c.describeValue(kv, visibility)) })
	if errors.Is(err, keyspace.ErrNoKey) {
		err = c.explainMissingKey(key, revision)
	}
	if err != nil {
		return err
	}
	sendRawJSON(c.w, http.StatusOK, body)
	return nil
}

// explainMissingKey returns an error that includes the revision at which key was deleted, if etcd still has that revision.
func (c *call) explainMissingKey(key string, revision int64) error {
	const budget = 2 * time.Second
	lastRevision, err := c.FindLastRevision(c.r.Context(), key, revision, budget)
	if search, ok := errors.AsType[*keyspace.SearchIncomplete](err); ok {
		return &Error{Code: CodeNotFound, ContinueAt: search.First - 1,
			Message: fmt.Sprintf("The key did not exist in the revisions %d to %d. Older revisions were not searched yet.", search.First-1, search.Last)}
	}
	if err != nil {
		return err
	}
	return &Error{Code: CodeNotFound, Message: fmt.Sprintf("This key was deleted at revision %d.", lastRevision+1), LastRevision: lastRevision}
}

// serveDownload responds with the stored bytes, or on request with the readable form of a Kubernetes object. A value
// with Secret data can be downloaded only when it is revealed.
func (c *call) serveDownload() error {
	key, revision, visibility, err := c.parseValueQuery()
	if err != nil {
		return err
	}
	c.audit("download", key)
	var stored []byte
	isMasked, extension := false, ".value"
	err = c.withValue(key, revision, func(kv keyspace.KeyValue) {
		stored = []byte(kv.Value)
		isMasked = visibility == kubevalue.Masked && kubevalue.HasSecrets(stored)
		if c.r.URL.Query().Get("text") != "true" {
			return
		}
		if v := renderValue(kv, visibility); v.RawFields {
			stored, extension = []byte(v.Text), ".txt"
		} else if v.Kind != "" && v.Text != "" {
			stored, extension = []byte(v.Text), ".yaml"
		}
	})
	if err != nil {
		return err
	}
	if isMasked {
		return Errorf(CodeRejected, "This value contains Secret data. Reveal it to download it.")
	}
	c.w.Header().Set("Content-Type", "application/octet-stream")
	c.w.Header().Set("Content-Length", strconv.Itoa(len(stored)))
	c.w.Header().Set("Content-Disposition", "attachment; filename="+strconv.Quote(downloadFileName(key)+extension))
	_ = http.NewResponseController(c.w).SetWriteDeadline(time.Now().Add(4 * writeTimeout)) // The value may be large.
	_, _ = c.w.Write(stored)
	return nil
}

// downloadFileName derives a portable file name, without an extension, from the last segment of key.
func downloadFileName(key string) string {
	name := strings.Map(func(r rune) rune {
		if r == '.' || r == '-' || r == '_' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '_'
	}, key[strings.LastIndex(strings.TrimSuffix(key, "/"), "/")+1:])
	return strings.Trim(name[:min(len(name), 100)], ".")
}

// These limits truncate the history of a key.
const (
	maxHistoryValues = 50
	maxHistoryBytes  = 4 << 20
)

func (c *call) serveHistory() error {
	key, revision, visibility, err := c.parseValueQuery()
	if err != nil {
		return err
	}
	c.audit("history", key)
	history, size := History{Values: []Value{}}, 0
	for {
		var value Value
		err := c.withValue(key, revision, func(kv keyspace.KeyValue) { value = c.describeValue(kv, visibility) })
		if len(history.Values) > 0 && errors.Is(err, keyspace.ErrCompacted) {
			history.Compacted = true
			break
		}
		if err != nil {
			return err
		}
		history.Values = append(history.Values, value)
		if value.Writes == 1 {
			break
		}
		if size += len(value.Key) + len(value.Text) + len(value.Bytes); len(history.Values) == maxHistoryValues || size > maxHistoryBytes {
			history.More = true
			break
		}
		revision = value.Modified - 1
	}
	sendJSON(c.w, http.StatusOK, history)
	return nil
}
