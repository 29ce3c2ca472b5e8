package explorer

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/internal/lib/bounds"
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

// describeValue is like renderValue, but ReadOnlyReason also covers read-only targets, protected keys and masked values.
func (c *call) describeValue(kv keyspace.KeyValue, visibility kubevalue.SecretVisibility) Value {
	v := renderValue(kv, visibility)
	switch {
	case c.resolved.ReadOnly != "":
		v.ReadOnlyReason = c.resolved.ReadOnly
	case c.isProtected(kv.Key, kv.Value):
		v.ReadOnlyReason, v.EditCommand = managedKeyReason, kubectlEditCommand(v)
	case v.Masked:
		v.ReadOnlyReason, v.RevealToEdit = "Secret data in this value is masked. Reveal it to edit the value.", true
	}
	return v
}

// renderValue converts kv to its readable form. It sets ReadOnlyReason only if the value itself prevents an edit.
func renderValue(kv keyspace.KeyValue, visibility kubevalue.SecretVisibility) Value {
	stored := []byte(kv.Value)
	v := Value{Key: encodeBase64(kv.Key), Created: kv.Created, Modified: kv.Modified, Writes: kv.Version, Lease: formatLeaseID(kv.Lease), Size: len(stored)}
	if len(stored) > maxDisplayBytes {
		v.setType(kubevalue.TypeOf(stored), kubevalue.HasSecrets(stored), visibility)
		v.Note = fmt.Sprintf("The value is %.1f MiB. Values larger than 1 MiB are not shown. Download it.", float64(len(stored))/(1<<20))
		v.ReadOnlyReason = "It is larger than 1 MiB, and can only be downloaded here."
		return v
	}
	decoded := kubevalue.Read(stored, visibility)
	decoded.ReadOnly = bounds.SanitizeText(decoded.ReadOnly) // a decoder's error may quote the value
	isObject, isLossy := decoded.Kind != "", decoded.Format == kubevalue.JSON && !utf8.Valid(stored)
	if isLossy && !isObject {
		decoded.Format = kubevalue.Binary
	}
	v.setType(decoded, decoded.HasSecrets, visibility)
	switch {
	case decoded.YAML != "":
		v.Text, v.Note = decoded.YAML, decoded.Incomplete
	case decoded.Fields != "":
		v.Text, v.Note, v.RawFields = decoded.Fields, decoded.ReadOnly, true
	case isObject || isRegistryKey(kv.Key) || decoded.Format.IsOnlyKubernetes():
		v.Note = decoded.ReadOnly
	}
	if !isObject && !v.Masked && (decoded.Format == kubevalue.Text || decoded.Format == kubevalue.JSON) {
		v.Text = kv.Value
	}
	switch {
	case isLossy && isObject:
		v.ReadOnlyReason = "It contains bytes that are not valid UTF-8, and an edit would lose them."
	case isObject, decoded.Format == kubevalue.Encrypted, decoded.Format == kubevalue.CBOR:
		v.ReadOnlyReason = decoded.ReadOnly
	}
	if !v.Masked {
		v.Bytes = encodeBase64(kv.Value)
	}
	return v
}

func (v *Value) setType(decoded kubevalue.Value, hasSecrets bool, visibility kubevalue.SecretVisibility) {
	v.Format, v.APIVersion, v.Kind = strings.ToLower(string(decoded.Format)), bounds.SanitizeText(decoded.APIVersion), bounds.SanitizeText(decoded.Kind)
	v.Masked, v.Revealed = hasSecrets && visibility == kubevalue.Masked, hasSecrets && visibility == kubevalue.Revealed
}

func formatLeaseID(id int64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatInt(id, 16)
}
