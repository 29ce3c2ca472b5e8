package explorer

import (
	"bytes"
	"errors"
	"net/http"
	"slices"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// A write set changes many keys after a preview. The page holds the set and sends it in batches, so the server keeps no
// state between the preview and the transaction (decision 0035).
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
	// Source is the ID of a target, such as a snapshot, from which the key is brought back with its lease, as by the revert command. The
	// value does not pass through the browser. Revision is the revision to read there; 0 suits only a source that never changes.
	Source   string `json:"source,omitempty"`
	Revision int64  `json:"revision,omitempty"`
	// IncludeExpired brings the key back even if its lease has ended.
	IncludeExpired bool `json:"includeExpired,omitempty"`
	Delete         bool `json:"delete,omitempty"`
	// Modified is the mod revision that the user has seen, or 0 for no key. A preview uses it only with Source.
	Modified int64 `json:"modified,omitempty"`
}

// WriteEffect is what a Write does with its key, or why it leaves the key.
type WriteEffect string

// These are the values of WriteEffect.
const (
	EffectCreate    WriteEffect = "create"
	EffectUpdate    WriteEffect = "update"
	EffectDelete    WriteEffect = "delete"
	EffectUnchanged WriteEffect = "unchanged"
	EffectRefused   WriteEffect = "refused"
	// EffectKept is for a key from a source that was written after the user saw it.
	EffectKept WriteEffect = "kept"
	// EffectExpired is for a key from a source whose lease has ended.
	EffectExpired WriteEffect = "expired"
)

// WritePreview is the effect that a Write would have now.
type WritePreview struct {
	Effect WriteEffect `json:"effect"`
	// Reason explains EffectRefused.
	Reason string `json:"reason,omitempty"`
	// Modified is the key's mod revision, or 0 if the key does not exist.
	Modified int64 `json:"modified"`
	// Size is the size of the new value in bytes.
	Size int `json:"size"`
	// Lease describes what a key from a source gets. It is empty if the key has no lease before and after.
	Lease string `json:"lease,omitempty"`
}

// AppliedWrites is the result of a batch.
type AppliedWrites struct {
	// Revision is 0 if nothing was written.
	Revision int64 `json:"revision"`
	// Skipped lists the keys that have changed since the preview, or whose lease has ended. It needs the parameter skipChanged.
	Skipped []string `json:"skipped,omitempty"`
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

// loadSource returns the key in w.Source, if there is one, and sets w.Bytes to its value. Secret data needs PermissionReveal on the
// source, because the user may be able to read it in the destination.
func (c *call) loadSource(w *Write) (kv keyspace.KeyValue, err error) {
	if w.Source == "" {
		return kv, nil
	}

	ctx := c.r.Context()
	source, err := c.resolvePastOrPresent(w.Source, PermissionRead)
	if err != nil {
		return kv, err
	}
	if c.Shared && source.ID != c.resolved.ID { // Its audit log and its memory budget attribute a request to one cluster.
		return kv, Errorf(CodeRejected, "The shared explorer does not copy keys between clusters. Export and import them.")
	}
	conn, release, err := c.connections.acquire(ctx, source)
	if err != nil {
		return kv, err
	}
	defer release(true)

	kv, err = source.selectKeys(conn).Get(ctx, w.Key, w.Revision)
	if w.Bytes = kv.Value; err != nil || source.CanReveal {
		return kv, source.explainCompaction(err)
	}
	hasSecrets, err := c.hasSecrets(kv.Value)
	if hasSecrets {
		return kv, source.CheckPermission(PermissionReveal)
	}
	return kv, err
}

// hasSecrets calls kubevalue.HasSecrets while it holds the decode slot.
func (c *call) hasSecrets(value string) (found bool, err error) {
	err = c.limits.withDecodeSlot(c.r.Context(), c.resolved.ID, func() { found = kubevalue.HasSecrets([]byte(value)) })
	return found, err
}

func (c *call) servePreviewWrites() error {
	planned, err := c.planWrites(withoutValues)
	if err != nil {
		return err
	}

	previews := make([]WritePreview, len(planned))
	for i, p := range planned {
		c.audit("get", p.Key)
		previews[i] = p.preview
	}
	sendJSON(c.w, http.StatusOK, previews)
	return nil
}

// serveApplyWrites commits a batch in one transaction, unless one of its keys has changed since the preview. With the parameter
// skipChanged, it leaves such keys and writes the others, as the revert command does.
func (c *call) serveApplyWrites() error {
	skipChanged := c.params().query.Has("skipChanged")
	planned, err := c.planWrites(withValues)
	if err != nil {
		return err
	}

	var result AppliedWrites
	var accepted []plannedWrite
	for _, p := range planned {
		hasChanged, hasExpired := p.preview.Modified != p.Modified, p.preview.Effect == EffectExpired
		switch {
		case p.preview.Effect == EffectRefused:
			return Errorf(CodeRejected, "%q: %s", p.Key, p.preview.Reason)
		case skipChanged && (hasChanged || hasExpired):
			result.Skipped = append(result.Skipped, encodeBase64(p.Key))
		case hasChanged:
			return nameConflictingKey(&keyspace.Conflict{Key: p.Key})
		case hasExpired:
			return Errorf(CodeRejected, "The lease of %q has ended.", p.Key)
		default:
			accepted = append(accepted, p)
		}
	}

	batch := make([]keyspace.Write, len(accepted))
	for i, p := range accepted {
		c.audit(string(p.preview.Effect), p.Key)
		batch[i] = p.write
	}
	if skipChanged {
		err = c.commitUnchanged(batch, &result)
	} else {
		result.Revision, err = c.Commit(c.r.Context(), batch)
	}

	switch {
	case err == nil:
		sendJSON(c.w, http.StatusOK, result)
	case classifyError(err).Code == CodeDenied:
		return Errorf(CodeDenied, "This etcd user has no permission to write all of these keys. Grant its role readwrite on the folder, or use another user.")
	}
	return nameConflictingKey(err)
}

// commitUnchanged writes the keys that have not changed, and adds the others to result.
func (c *call) commitUnchanged(batch []keyspace.Write, result *AppliedWrites) error {
	var outcome RevertOutcome
	err := outcome.commit(c.r.Context(), c.Client, batch)
	if err != nil && len(outcome.Written) > 0 {
		return Errorf(CodeUnavailable, "Only a part of a transaction was written: %v.", err)
	}

	result.Revision = outcome.Last
	for _, key := range outcome.Conflicts {
		result.Skipped = append(result.Skipped, encodeBase64(key))
	}
	return err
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
	if err != nil {
		return err
	}
	if _, err = c.loadSource(&w); err != nil {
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
