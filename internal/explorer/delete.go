package explorer

import "github.com/quorate/quorate/internal/explorer/keyspace"

// serveDelete deletes one key, unless it has changed since it was read.
func (c *call) serveDelete() error {
	p := c.params()
	key, modified := p.key(), p.number("modified")
	if p.err != nil {
		return p.err
	}
	if modified == 0 {
		return Errorf(CodeInvalid, "To delete a key, specify the revision at which it was read.")
	}
	if err := c.withOriginal(key, modified, func(kv keyspace.KeyValue) error {
		if c.isProtected(key, kv.Value) {
			return Errorf(CodeRejected, "Kubernetes manages this key. Deleting it here would bypass finalizers and owners. Use kubectl delete.")
		}
		return nil
	}); err != nil {
		return err
	}
	c.audit("delete", key)
	return c.sendWriteResult(c.Delete(c.r.Context(), keyspace.KeyValue{Key: key, Modified: modified}))
}
