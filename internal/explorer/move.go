package explorer

import (
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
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
		return Refuse(Refused, "Kubernetes manages this key and would not find it under another name.")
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
		return read, "", Refuse(Invalid, "Specify the key, the revision at which it was read, and the new name.")
	case key == name:
		return read, "", Refuse(Refused, "The key already has this name. Choose another one.")
	case c.isProtected(name):
		return read, "", Refuse(Refused, "The new name is under a prefix that Kubernetes manages. Use kubectl apply.")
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
	said := &Error{Code: Conflict, Message: "This key was deleted after you read it. Nothing was changed."}
	if with.Present == nil {
		return said
	}
	said.Message = "This key was changed after you read it. Your change was not applied. Compare the values and try again."
	if err := c.limits.decode(c.r.Context(), c.place.ID, func() {
		present := c.describe(*with.Present, kubevalue.Masked)
		said.Present = &present
	}); err != nil {
		return err
	}
	return said
}
