package explorer

import (
	"bytes"
	"cmp"
	"errors"
	"net/http"
	"slices"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// A write set changes many keys after a preview. The page holds the set and sends it in batches, so the server keeps no
// state between the preview and the transaction (decision 0070).
const (
	// maxBatchWrites is etcd's default for --max-txn-ops.
	maxBatchWrites = 128
	// maxBatchBytes limits the values of a transaction, because values from a source are not part of the request body.
	maxBatchBytes = 12 << 20
)

// Write is one change of a write set. It has at most one of Bytes, Source and Delete. Without any, the value is empty.
type Write struct {
	Key string `json:"key"`
	// Bytes is the new value in base64url.
	Bytes string `json:"bytes,omitempty"`
	// Source is the ID of a target, such as a snapshot, that has the new value under the same key. The value does not
	// pass through the browser. Revision is the revision to read there; 0 suits only a source that never changes.
	Source   string `json:"source,omitempty"`
	Revision int64  `json:"revision,omitempty"`
	Delete   bool   `json:"delete,omitempty"`
	// Modified is WritePreview.Modified. A preview ignores it.
	Modified int64 `json:"modified,omitempty"`
}

// These are the values of WritePreview.Effect.
const (
	EffectCreate    = "create"
	EffectUpdate    = "update"
	EffectDelete    = "delete"
	EffectUnchanged = "unchanged"
	EffectRefused   = "refused"
)

// WritePreview is the effect that a Write would have now.
type WritePreview struct {
	Effect string `json:"effect"`
	// Reason explains EffectRefused.
	Reason string `json:"reason,omitempty"`
	// Modified is the key's mod revision, or 0 if the key does not exist.
	Modified int64 `json:"modified"`
	// Size is the size of the new value in bytes.
	Size int `json:"size"`
}

// WriteDiff holds the values before and after a Write. A value is nil if the key does not exist on that side.
type WriteDiff struct {
	Before *Value `json:"before,omitempty"`
	After  *Value `json:"after,omitempty"`
}

// parseWrites reads the lines of Write in the request body. In the result, Key and Bytes are decoded.
func (c *call) parseWrites(limit int) (writes []Write, err error) {
	body, err := c.readBody()
	if err != nil {
		return nil, err
	}
	for line := range bytes.Lines(body) {
		var w Write
		if err := unmarshalStrict(line, &w); err != nil {
			return nil, Errorf(CodeInvalid, "The request cannot be read: %v.", err)
		}
		if err := w.decode(); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(writes, func(other Write) bool { return other.Key == w.Key }) {
			return nil, Errorf(CodeInvalid, "The key %q is listed twice.", w.Key)
		}
		if writes = append(writes, w); len(writes) > limit {
			break
		}
	}
	if len(writes) == 0 || len(writes) > limit {
		return nil, Errorf(CodeInvalid, "Specify 1 to %d keys.", limit)
	}
	return writes, nil
}

func (w *Write) decode() (err error) {
	switch {
	case w.Key == "":
		return Errorf(CodeInvalid, "A key needs a name.")
	case w.Bytes != "" && w.Source != "", w.Delete && (w.Bytes != "" || w.Source != ""):
		return Errorf(CodeInvalid, "Specify only one of bytes, source and delete.")
	}
	if w.Key, err = decodeBase64("key", w.Key); err != nil {
		return err
	}
	w.Bytes, err = decodeBase64("bytes", w.Bytes)
	return err
}

// loadSource sets w.Bytes to the value in w.Source, if there is one. Secret data needs PermissionReveal on the source,
// because the user may be able to read it in the destination.
func (c *call) loadSource(w *Write) error {
	if w.Source == "" {
		return nil
	}
	ctx := c.r.Context()
	source, err := c.resolvePastOrPresent(w.Source, PermissionRead)
	if err != nil {
		return err
	}
	if c.Shared && source.ID != c.resolved.ID { // Its audit log and its memory budget attribute a request to one cluster.
		return Errorf(CodeRejected, "The shared explorer does not copy keys between clusters. Export and import them.")
	}
	conn, release, err := c.connections.acquire(ctx, source)
	if err != nil {
		return err
	}
	defer release(true)
	kv, err := source.selectKeys(conn).Get(ctx, w.Key, w.Revision)
	if w.Bytes = kv.Value; err != nil || source.CanReveal {
		return source.explainCompaction(err)
	}
	hasSecrets, err := c.hasSecrets(kv.Value)
	if hasSecrets {
		return source.CheckPermission(PermissionReveal)
	}
	return err
}

// hasSecrets calls kubevalue.HasSecrets while it holds the decode slot.
func (c *call) hasSecrets(value string) (found bool, err error) {
	err = c.limits.withDecodeSlot(c.r.Context(), c.resolved.ID, func() { found = kubevalue.HasSecrets([]byte(value)) })
	return found, err
}

// previewWrites authorizes the writes in the request body, and calls visit with the effect of each. The preview and the
// transaction both use it, so they follow the same rules.
func (c *call) previewWrites(visit func(Write, WritePreview) error) error {
	writes, err := c.parseWrites(maxBatchWrites)
	if err == nil && slices.ContainsFunc(writes, func(w Write) bool { return w.Delete }) {
		err = c.authorize(PermissionDelete)
	}
	if err != nil {
		return err
	}
	keys := make([]string, len(writes))
	for i, w := range writes {
		keys[i] = w.Key
	}
	if err := c.readSlots.Acquire(c.r.Context(), 1); err != nil {
		return err
	}
	defer c.readSlots.Release(1)
	hosted, err := findHostedPrefixes(c.r.Context(), c.Client, c.checkProtected, keys...)
	if err != nil {
		return err
	}
	return c.GetEach(c.r.Context(), keys, func(current keyspace.KeyValue) error {
		w := writes[0]
		writes = writes[1:]
		if err := c.loadSource(&w); err != nil {
			return err
		}
		preview, err := c.previewWrite(w, current, hosted)
		if err != nil {
			return err
		}
		return visit(w, preview)
	})
}

func (c *call) previewWrite(w Write, current keyspace.KeyValue, hosted hostedPrefixes) (p WritePreview, err error) {
	protected, err := c.checkProtected(w.Key, current.Value, w.Bytes)
	if err != nil {
		return p, err
	}
	exists, isMasked := current.Modified != 0, false
	if !w.Delete && !c.resolved.CanReveal {
		isMasked, err = c.hasSecrets(current.Value)
	}
	p = WritePreview{Modified: current.Modified, Size: len(w.Bytes)}
	switch {
	case protected, !exists && hosted.contains(w.Key):
		p.Effect, p.Reason = EffectRefused, managedKeyReason
	case isMasked: // This precedes the comparison, which would confirm a guess of the value.
		p.Effect, p.Reason = EffectRefused, "The current value contains Secret data that you may not see, so you cannot overwrite it."
	case w.Delete && exists:
		p.Effect = EffectDelete
	case w.Delete, exists && current.Value == w.Bytes:
		p.Effect = EffectUnchanged
	case exists:
		p.Effect = EffectUpdate
	default:
		p.Effect = EffectCreate
	}
	return p, err
}

func (c *call) servePreviewWrites() error {
	var previews []WritePreview
	if err := c.previewWrites(func(w Write, preview WritePreview) error {
		c.audit("get", w.Key)
		previews = append(previews, preview)
		return nil
	}); err != nil {
		return err
	}
	sendJSON(c.w, http.StatusOK, previews)
	return nil
}

// serveApplyWrites commits a batch in one transaction, unless one of its keys has changed since the preview.
func (c *call) serveApplyWrites() error {
	var batch []keyspace.Write
	var effects []string
	size := 0
	if err := c.previewWrites(func(w Write, preview WritePreview) error {
		if preview.Effect == EffectRefused {
			return Errorf(CodeRejected, "%q: %s", w.Key, preview.Reason)
		}
		if preview.Modified != w.Modified {
			return &keyspace.Conflict{Key: w.Key}
		}
		if size += len(w.Bytes); size > maxBatchBytes {
			return keyspace.ErrTooLarge
		}
		batch, effects = append(batch, keyspace.Write{Key: w.Key, Value: w.Bytes, Modified: w.Modified, Delete: w.Delete}), append(effects, preview.Effect)
		return nil
	}); err != nil {
		return nameConflictingKey(err)
	}
	for i, w := range batch {
		c.audit(effects[i], w.Key)
	}
	revision, err := c.Commit(c.r.Context(), batch)
	if err != nil && classifyError(err).Code == CodeDenied {
		return Errorf(CodeDenied, "This etcd user has no permission to write all of these keys. Grant its role readwrite on the folder, or use another user.")
	}
	return c.sendWriteResult(revision, nameConflictingKey(err))
}

// nameConflictingKey converts a *keyspace.Conflict to an *Error with the name of the key. It returns other errors unchanged.
func nameConflictingKey(err error) error {
	if conflict, ok := errors.AsType[*keyspace.Conflict](err); ok {
		return Errorf(CodeConflict, "%q has changed since the preview.", conflict.Key)
	}
	return err
}

// serveDiffWrite responds with both values of one previewed Write. Secret data is masked unless the user reveals it.
func (c *call) serveDiffWrite() error {
	writes, err := c.parseWrites(1)
	if err != nil {
		return err
	}
	w := writes[0]
	visibility, err := c.parseVisibility(w.Key)
	if err = cmp.Or(err, c.loadSource(&w)); err != nil {
		return err
	}
	c.audit("get", w.Key)
	var diff WriteDiff
	if w.Modified != 0 {
		err = c.withOriginal(w.Key, w.Modified, func(kv keyspace.KeyValue) error {
			diff.Before = new(renderValue(kv, visibility))
			return nil
		})
	}
	if err == nil && !w.Delete {
		err = c.limits.withDecodeSlot(c.r.Context(), c.resolved.ID, func() {
			diff.After = new(renderValue(keyspace.KeyValue{Key: w.Key, Value: w.Bytes}, visibility))
		})
	}
	if err != nil {
		return nameConflictingKey(err)
	}
	sendJSON(c.w, http.StatusOK, diff)
	return nil
}
