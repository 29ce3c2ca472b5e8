package explorer

import (
	"errors"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

func (c *call) serveCopy() error {
	source, name, err := c.parseMove()
	if err != nil {
		return err
	}
	revision, err := c.Create(c.r.Context(), name, source.Value, 0) // The copy has no lease, so that it does not expire with the source.
	err = explainTakenName(err, name)
	c.auditMove("copy", source.Key, name, err)
	return c.sendWriteResult(revision, err)
}

func (c *call) serveRename() error {
	if err := c.authorize(PermissionDelete); err != nil {
		return err
	}
	source, name, err := c.parseMove()
	if err != nil {
		return err
	}
	protected, err := c.checkProtected(source.Key, source.Value)
	if err != nil {
		return err
	}
	if protected {
		return Errorf(CodeRejected, "Kubernetes manages this key and would not find it under another name.")
	}
	revision, err := c.Rename(c.r.Context(), source, name)
	err = explainTakenName(err, name)
	c.auditMove("rename", source.Key, name, err)
	return c.sendWriteResult(revision, err)
}

// auditMove logs a copy or a rename with its result. It logs the new name as created unless the write has certainly failed.
func (c *call) auditMove(verb, key, name string, err error) {
	var result []any
	switch _, isConflict := errors.AsType[*keyspace.Conflict](err); {
	case errors.Is(err, keyspace.ErrOutcomeUnknown):
		result = []any{"outcome", "unknown"}
	case isConflict:
		c.audit(verb, key, "refused", CodeConflict)
		return
	case err != nil:
		c.audit(verb, key, "refused", toAPIError(err).Code)
		return
	}

	c.audit(verb, key, result...)
	c.audit("create", name, result...)
}

// explainTakenName converts a conflict at the new name, which the user has never read. It returns other errors unchanged.
func explainTakenName(err error, name string) error {
	if conflict, ok := errors.AsType[*keyspace.Conflict](err); ok && conflict.Key == name {
		return Errorf(CodeRejected, "A key named %q already exists. Nothing was changed. Choose another name, or delete that key first.", name)
	}
	return err
}

// parseMove decodes and validates the Move in the request body. It returns the source key and the new name.
func (c *call) parseMove() (source keyspace.KeyValue, name string, err error) {
	var move Move
	if err := c.decodeBody(&move); err != nil {
		return source, "", err
	}
	key, err := decodeBase64("key", move.Key)
	if err != nil {
		return source, "", err
	}
	if name, err = decodeBase64("name", move.Name); err != nil {
		return source, "", err
	}
	switch {
	case key == "" || name == "" || move.Modified == 0:
		return source, "", Errorf(CodeInvalid, "Specify the key, the revision at which it was read, and the new name.")
	case key == name:
		return source, "", Errorf(CodeRejected, "The key already has this name. Choose another one.")
	}
	revealErr := c.authorize(PermissionReveal)
	err = c.withOriginal(key, move.Modified, func(kv keyspace.KeyValue) error {
		source = kv
		if kubevalue.HasSecrets([]byte(kv.Value)) {
			return revealErr // Other users may be able to read the Secret under its new name.
		}
		return nil
	})
	if err != nil {
		return source, "", err
	}
	return source, name, c.checkCreation(name, source.Value)
}

// newConflictError returns an *Error that includes the current value of the key.
func (c *call) newConflictError(conflict *keyspace.Conflict) error {
	apiErr := &Error{Code: CodeConflict, Message: "This key was deleted after you read it. Nothing was changed."}
	if conflict.Current == nil {
		return apiErr
	}
	apiErr.Message = "This key was changed after you read it. Your change was not applied. Compare the values and try again."
	if err := c.limits.withDecodeSlot(c.r.Context(), c.resolved.ID, func() {
		current := c.describeValue(*conflict.Current, kubevalue.Masked)
		apiErr.Present = &current
	}); err != nil {
		return err
	}
	return apiErr
}
