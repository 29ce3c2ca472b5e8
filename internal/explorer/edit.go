package explorer

import (
	"cmp"
	"errors"
	"net/http"
	"strconv"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxLeaseSeconds is the largest TTL that etcd grants.
const maxLeaseSeconds = 9_000_000_000

// maxLeaseIDLength is the length of the longest lease ID in hexadecimal.
const maxLeaseIDLength = len("-8000000000000000")

// validatedEdit is an Edit that passed validation. It holds the key as it was read, and the value to store.
type validatedEdit struct {
	original keyspace.KeyValue
	value    string
	lease    int64
	// leaseSeconds is the TTL of a lease to grant, or 0 for none.
	leaseSeconds int64
	// before and after are the readable forms of the old and new values.
	before, after string
	// hasSecrets is true if before contains Secret data.
	hasSecrets bool
}

// parseEdit decodes and validates the Edit in the request body. It rejects edits that would lose data.
func (c *call) parseEdit() (validatedEdit, error) {
	var edit Edit
	if err := c.decodeBody(&edit); err != nil {
		return validatedEdit{}, err
	}
	key, err := decodeBase64("key", edit.Key)
	if err != nil {
		return validatedEdit{}, err
	}
	if key == "" {
		return validatedEdit{}, Errorf(CodeInvalid, "A key needs a name.")
	}
	if edit.Bytes, err = decodeBase64("bytes", edit.Bytes); err != nil {
		return validatedEdit{}, err
	}
	if edit.Text != "" && edit.Bytes != "" {
		return validatedEdit{}, Errorf(CodeInvalid, "Specify either text or bytes, not both.")
	}
	if edit.Modified == 0 {
		if err := c.checkCreation(key, edit.Text+edit.Bytes); err != nil {
			return validatedEdit{}, err
		}
		return c.validateCreate(key, edit)
	}
	var validated validatedEdit
	revealErr := c.authorize(PermissionReveal) // Authorize first: the callback holds the decode slot, which blocks other requests.
	err = c.withOriginal(key, edit.Modified, func(kv keyspace.KeyValue) error {
		hasSecrets := kubevalue.HasSecrets([]byte(kv.Value))
		if revealErr != nil && hasSecrets {
			return revealErr
		}
		validated, err = c.validateUpdate(kv, edit)
		validated.hasSecrets = hasSecrets
		return err
	})
	return validated, err
}

func (c *call) validateCreate(key string, edit Edit) (validated validatedEdit, err error) {
	if edit.Lease != "" {
		lease := bounds.Truncate(edit.Lease, maxLeaseIDLength) // strconv's error copies its input
		if validated.lease, err = strconv.ParseInt(lease, 16, 64); err != nil {
			return validatedEdit{}, Errorf(CodeInvalid, "The lease %q is not a hexadecimal number.", lease)
		}
	}
	if edit.Seconds < 0 || edit.Seconds > maxLeaseSeconds || edit.Seconds > 0 && edit.Lease != "" {
		return validatedEdit{}, Errorf(CodeInvalid, "Specify either an existing lease or a TTL of 1 to %d seconds.", maxLeaseSeconds)
	}
	validated.original.Key, validated.value, validated.leaseSeconds = key, edit.Text+edit.Bytes, edit.Seconds
	err = c.limits.withDecodeSlot(c.r.Context(), c.resolved.ID, func() { validated.after = displayText(validated.value) })
	return validated, err
}

// withOriginal calls fn with the version of the key that the browser read, identified by its mod revision. It returns
// a *keyspace.Conflict if that version is not found.
func (c *call) withOriginal(key string, modified int64, fn func(keyspace.KeyValue) error) error {
	var fnErr error
	callIfUnchanged := func(kv keyspace.KeyValue) {
		if kv.Modified != modified {
			fnErr = &keyspace.Conflict{Key: key, Current: &kv}
			return
		}
		fnErr = fn(kv)
	}
	err := c.withValue(key, modified, callIfUnchanged)
	if errors.Is(err, keyspace.ErrCompacted) {
		err = c.withValue(key, 0, callIfUnchanged) // The key may be unchanged although the revision was compacted.
	}
	if errors.Is(err, keyspace.ErrNoKey) {
		err = &keyspace.Conflict{Key: key}
	}
	return cmp.Or(err, fnErr)
}

// validateUpdate checks an edit of an existing key, and encodes the value to store.
func (c *call) validateUpdate(kv keyspace.KeyValue, edit Edit) (validatedEdit, error) {
	before := c.describeValue(kv, kubevalue.Revealed)
	if before.ReadOnlyReason != "" {
		return validatedEdit{}, Errorf(CodeRejected, "%s", before.ReadOnlyReason)
	}
	validated := validatedEdit{original: kv, value: edit.Text + edit.Bytes, before: before.Text}
	switch {
	case before.Kind != "":
		text := edit.Text
		if edit.Bytes != "" { // An earlier value is being restored. It must still be the same object.
			text = kubevalue.Read([]byte(edit.Bytes), kubevalue.Revealed).YAML
		}
		value, err := kubevalue.Edit([]byte(kv.Value), text)
		if err != nil {
			return validatedEdit{}, Errorf(CodeRejected, "The value cannot be saved: %v.", err)
		}
		validated.value = string(value)
	case (before.Format == "binary" || before.Format == "protobuf") && edit.Bytes == "":
		return validatedEdit{}, Errorf(CodeRejected, "This value is binary: saving it as text would corrupt it.")
	}
	if c.isProtected(kv.Key, validated.value) {
		return validatedEdit{}, Errorf(CodeRejected, managedKeyReason)
	}
	validated.after = displayText(validated.value)
	return validated, nil
}

// displayText returns value in the format of Value.Text, with Secret data revealed.
func displayText(value string) string {
	return renderValue(keyspace.KeyValue{Value: value}, kubevalue.Revealed).Text
}

// servePreview responds with the values before and after an edit, without writing.
func (c *call) servePreview() error {
	edit, err := c.parseEdit()
	if err != nil {
		return err
	}
	if edit.hasSecrets {
		c.audit("reveal", edit.original.Key) // The response contains the stored Secret data.
	}
	sendJSON(c.w, http.StatusOK, Preview{Before: edit.before, After: edit.after})
	return nil
}

func (c *call) serveCreate() error {
	edit, err := c.parseEdit()
	if err != nil {
		return err
	}
	if edit.original.Modified != 0 {
		return Errorf(CodeInvalid, "Do not specify a revision for a new key.")
	}
	c.audit("create", edit.original.Key)
	if edit.leaseSeconds > 0 {
		return c.sendWriteResult(c.CreateWithTTL(c.r.Context(), edit.original.Key, edit.value, edit.leaseSeconds))
	}
	return c.sendWriteResult(c.Create(c.r.Context(), edit.original.Key, edit.value, edit.lease))
}

func (c *call) serveUpdate() error {
	edit, err := c.parseEdit()
	if err != nil {
		return err
	}
	if edit.original.Modified == 0 {
		return Errorf(CodeInvalid, "An edit needs the revision at which the key was read.")
	}
	c.audit("update", edit.original.Key)
	return c.sendWriteResult(c.Put(c.r.Context(), edit.original, edit.value))
}

// sendWriteResult responds with the revision of a write, or returns err if the write failed.
func (c *call) sendWriteResult(revision int64, err error) error {
	if err != nil {
		return err
	}
	sendJSON(c.w, http.StatusOK, WriteResult{Revision: revision})
	return nil
}
