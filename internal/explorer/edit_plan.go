package explorer

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxLeaseSeconds is the largest TTL that etcd grants.
const maxLeaseSeconds = 9_000_000_000

// maxLeaseIDLength is the length of the longest lease ID in hexadecimal.
const maxLeaseIDLength = len("-8000000000000000")

// editPlan is the write that an Edit asks for. The preview and the write use the same plan, so the user reviews the
// bytes that are stored.
type editPlan struct {
	// request has its Key and Bytes decoded.
	request Edit
	// original is the key as the user has read it. For a new key, only Key is set.
	original keyspace.KeyValue
	// value and lease are those of the key after the write.
	value string
	lease int64
	// leaseSeconds is the TTL of a lease to grant instead, or 0.
	leaseSeconds int64
	// endedLease is the lease of a revision that is brought back, if that lease no longer exists.
	endedLease int64
	// hasStoredSecrets is true if original, or the revision that is brought back, has Secret data.
	hasStoredSecrets bool
}

// planEdit reads the Edit in the request body, and computes the bytes and the lease to store.
func (c *call) planEdit() (editPlan, error) {
	edit, err := c.parseEdit()
	if err != nil {
		return editPlan{}, err
	}
	plan := editPlan{request: edit, original: keyspace.KeyValue{Key: edit.Key}, value: edit.Text + edit.Bytes}

	var earlier keyspace.KeyValue
	if edit.Revision != 0 {
		err := c.withValue(edit.Key, edit.Revision, func(kv keyspace.KeyValue) {
			earlier, plan.value, plan.hasStoredSecrets = kv, kv.Value, kubevalue.HasSecrets([]byte(kv.Value))
		})
		if err != nil {
			return editPlan{}, err
		}
	}

	revealErr := c.authorize(PermissionReveal) // Authorize first: planUpdate holds the decode slot, which blocks other requests.
	if plan.hasStoredSecrets && revealErr != nil {
		return editPlan{}, revealErr
	}

	if edit.Modified == 0 {
		err = c.checkCreation(edit.Key, plan.value)
	} else {
		err = c.withOriginal(edit.Key, edit.Modified, func(kv keyspace.KeyValue) error { return c.planUpdate(&plan, kv, revealErr) })
	}
	if err != nil {
		return editPlan{}, err
	}

	switch {
	case edit.Revision != 0:
		err = c.planEarlierLease(&plan, earlier.Lease)
	case edit.Modified == 0:
		err = plan.parseRequestedLease()
	}
	return plan, err
}

func (c *call) parseEdit() (edit Edit, err error) {
	if err := c.decodeBody(&edit); err != nil {
		return Edit{}, err
	}
	if edit.Key, err = decodeBase64("key", edit.Key); err != nil {
		return Edit{}, err
	}
	if edit.Bytes, err = decodeBase64("bytes", edit.Bytes); err != nil {
		return Edit{}, err
	}

	hasTwoValues := edit.Text != "" && edit.Bytes != "" || edit.Revision != 0 && edit.Text+edit.Bytes != ""
	switch {
	case edit.Key == "":
		return Edit{}, Errorf(CodeInvalid, "A key needs a name.")
	case edit.Revision < 0 || edit.Modified < 0:
		return Edit{}, Errorf(CodeInvalid, "A revision cannot be negative.")
	case hasTwoValues:
		return Edit{}, Errorf(CodeInvalid, "Specify only one of text, bytes and revision.")
	}
	return edit, nil
}

// planUpdate checks that original may be replaced. revealErr is the error of a user who may not see Secret data. The
// caller must hold the decode slot.
func (c *call) planUpdate(plan *editPlan, original keyspace.KeyValue, revealErr error) error {
	before := c.describeValue(original, kubevalue.Revealed)
	if before.Revealed && revealErr != nil {
		return revealErr
	}
	plan.original, plan.lease = original, original.Lease
	plan.hasStoredSecrets = plan.hasStoredSecrets || before.Revealed

	// Bytes and revisions are copied, whatever they replace. A text is an edit of the text of the original.
	isText := plan.request.Bytes == "" && plan.request.Revision == 0
	if isText && before.ReadOnlyReason != "" {
		return Errorf(CodeRejected, "%s", before.ReadOnlyReason)
	}
	if isText && before.Kind != "" {
		encoded, err := kubevalue.Edit([]byte(original.Value), plan.request.Text)
		if err != nil {
			return Errorf(CodeRejected, "The value cannot be saved: %v.", err)
		}
		plan.value = string(encoded)
	}

	if c.isProtected(original.Key, original.Value, plan.value) {
		return Errorf(CodeRejected, managedKeyReason)
	}
	return nil
}

// planEarlierLease gives the key the lease that it had, as a revert does. If that has ended, the key keeps its own.
func (c *call) planEarlierLease(plan *editPlan, lease int64) error {
	if lease != 0 {
		isAlive, err := c.HasLease(c.r.Context(), lease)
		if err != nil || !isAlive {
			plan.endedLease = lease
			return err
		}
	}
	plan.lease = lease
	return nil
}

func (p *editPlan) parseRequestedLease() (err error) {
	id, seconds := p.request.Lease, p.request.Seconds
	hasTwoLeases := id != "" && seconds > 0
	if seconds < 0 || seconds > maxLeaseSeconds || hasTwoLeases {
		return Errorf(CodeInvalid, "Specify either an existing lease or a TTL of 1 to %d seconds.", maxLeaseSeconds)
	}
	p.leaseSeconds = seconds

	id = bounds.Truncate(cmp.Or(id, "0"), maxLeaseIDLength) // strconv's error copies its input
	if p.lease, err = strconv.ParseInt(id, 16, 64); err != nil {
		return Errorf(CodeInvalid, "The lease %q is not a hexadecimal number.", id)
	}
	return nil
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
