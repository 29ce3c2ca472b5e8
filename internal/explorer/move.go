package explorer

import (
	"github.com/quorate/quorate/internal/keyspace"
	"github.com/quorate/quorate/internal/kubevalue"
)

func (c *call) copy() error {
	read, name, err := c.move()
	if err != nil {
		return err
	}
	c.audit("copy", read.Key)
	c.audit("create", name)
	return c.done(c.Create(c.r.Context(), name, read.Value, 0)) // without the lease: a copy is made to stay
}

func (c *call) rename() error {
	if err := c.may(Delete); err != nil {
		return err
	}
	read, name, err := c.move()
	if err != nil {
		return err
	}
	if c.isProtected(read.Key) {
		return Refuse(Refused, "Kubernetes keeps this key, and would no longer find it.")
	}
	c.audit("rename", read.Key)
	c.audit("create", name)
	return c.done(c.Rename(c.r.Context(), read, name))
}

// move reads what a Move is about.
func (c *call) move() (read keyspace.KeyValue, name string, err error) {
	var move Move
	if err := c.body(&move); err != nil {
		return read, "", err
	}
	key, err := decode("key", move.Key)
	if err != nil {
		return read, "", err
	}
	if name, err = decode("name", move.Name); err != nil {
		return read, "", err
	}
	switch {
	case key == "" || name == "" || move.Modified == 0:
		return read, "", Refuse(Invalid, "A key, the revision at which it was read, and a name are needed.")
	case key == name:
		return read, "", Refuse(Refused, "The key has this name already. Choose another one.")
	case c.isProtected(name):
		return read, "", Refuse(Refused, "Only Kubernetes writes at this name. Use kubectl apply.")
	}
	hidden := c.may(Reveal)
	err = c.asRead(key, move.Modified, func(kv keyspace.KeyValue) error {
		read = kv
		if kubevalue.HasSecrets([]byte(kv.Value)) {
			return hidden // others may read the new name
		}
		return nil
	})
	return read, name, err
}

// conflict shows the key as it is now.
func (c *call) conflict(with *keyspace.Conflict) error {
	said := &Error{Code: Conflict, Message: "This key was deleted meanwhile. Nothing was changed."}
	if with.Present == nil {
		return said
	}
	said.Message = "This key was changed meanwhile. Nothing was changed by you: compare, and edit it again."
	if err := c.limits.decode(c.r.Context(), func() {
		present := c.describe(*with.Present, kubevalue.Masked)
		said.Present = &present
	}); err != nil {
		return err
	}
	return said
}
