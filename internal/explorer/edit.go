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

// maxSeconds is how long etcd lets a lease last.
const maxSeconds = 9_000_000_000

// maxLeaseID is the length of the longest lease ID.
const maxLeaseID = len("-8000000000000000")

// change is an edit that was checked: what a key was when it was read, and what it shall be.
type change struct {
	read  keyspace.KeyValue
	value string
	lease int64
	// seconds is how long a lease lasts that is still to be made.
	seconds int64
	// before and after are what people see of it.
	before, after string
	// reveals is true where before has what a Secret keeps.
	reveals bool
}

// edit reads an Edit, and refuses what would lose something.
func (c *call) edit() (change, error) {
	var edit Edit
	if err := c.body(&edit); err != nil {
		return change{}, err
	}
	key, err := decode("key", edit.Key)
	if err != nil {
		return change{}, err
	}
	if key == "" {
		return change{}, Refuse(Invalid, "A key needs a name.")
	}
	if edit.Bytes, err = decode("bytes", edit.Bytes); err != nil {
		return change{}, err
	}
	if edit.Text != "" && edit.Bytes != "" {
		return change{}, Refuse(Invalid, "Specify either text or bytes, not both.")
	}
	if edit.Modified == 0 {
		return c.newKey(key, edit)
	}
	var made change
	hidden := c.may(Reveal) // asked here: others wait while a value is read
	err = c.asRead(key, edit.Modified, func(kv keyspace.KeyValue) error {
		reveals := kubevalue.HasSecrets([]byte(kv.Value))
		if hidden != nil && reveals {
			return hidden
		}
		made, err = c.edited(kv, edit)
		made.reveals = reveals
		return err
	})
	return made, err
}

func (c *call) newKey(key string, edit Edit) (made change, err error) {
	if c.isProtected(key) {
		return change{}, Refuse(Refused, "Kubernetes manages the keys under this prefix. Use kubectl apply.")
	}
	if edit.Lease != "" {
		lease := bounds.Cut(edit.Lease, maxLeaseID) // strconv's error copies its input
		if made.lease, err = strconv.ParseInt(lease, 16, 64); err != nil {
			return change{}, Refuse(Invalid, "The lease %q is not a hexadecimal number.", lease)
		}
	}
	if edit.Seconds < 0 || edit.Seconds > maxSeconds || edit.Seconds > 0 && edit.Lease != "" {
		return change{}, Refuse(Invalid, "Specify either an existing lease or a TTL of 1 to %d seconds.", maxSeconds)
	}
	made.read.Key, made.value, made.seconds = key, edit.Text+edit.Bytes, edit.Seconds
	err = c.limits.decode(c.r.Context(), c.place.ID, func() { made.after = textOf(made.value) })
	return made, err
}

// asRead gives the key as the page has read it, or the conflict.
func (c *call) asRead(key string, modified int64, use func(keyspace.KeyValue) error) error {
	var used error
	take := func(kv keyspace.KeyValue) {
		if kv.Modified != modified {
			used = &keyspace.Conflict{Key: key, Present: &kv}
			return
		}
		used = use(kv)
	}
	err := c.read(key, modified, take)
	if errors.Is(err, keyspace.ErrCompacted) {
		err = c.read(key, 0, take) // it may still be the same
	}
	if errors.Is(err, keyspace.ErrNoKey) {
		err = &keyspace.Conflict{Key: key}
	}
	return cmp.Or(err, used)
}

// edited makes the value that is to be stored.
func (c *call) edited(kv keyspace.KeyValue, edit Edit) (change, error) {
	before := c.describe(kv, kubevalue.Revealed)
	if before.Refusal != "" {
		return change{}, Refuse(Refused, "%s", before.Refusal)
	}
	made := change{read: kv, value: edit.Text + edit.Bytes, before: before.Text}
	switch {
	case before.Kind != "":
		text := edit.Text
		if edit.Bytes != "" { // as it once was: it has to be the same object still
			text = kubevalue.Read([]byte(edit.Bytes), kubevalue.Revealed).YAML
		}
		value, err := kubevalue.Edit([]byte(kv.Value), text)
		if err != nil {
			return change{}, Refuse(Refused, "The value cannot be saved: %v.", err)
		}
		made.value = string(value)
	case (before.Format == "binary" || before.Format == "protobuf") && edit.Bytes == "":
		return change{}, Refuse(Refused, "This value is binary: saving it as text would corrupt it.")
	}
	made.after = textOf(made.value)
	return made, nil
}

// textOf is a value as Value.Text has it.
func textOf(value string) string {
	return show(keyspace.KeyValue{Value: value}, kubevalue.Revealed).Text
}

// preview shows what an edit would change.
func (c *call) preview() error {
	made, err := c.edit()
	if err != nil {
		return err
	}
	if made.reveals {
		c.audit("reveal", made.read.Key) // its former values are in the answer
	}
	send(c.w, http.StatusOK, Preview{Before: made.before, After: made.after})
	return nil
}

func (c *call) create() error {
	made, err := c.edit()
	if err != nil {
		return err
	}
	if made.read.Modified != 0 {
		return Refuse(Invalid, "Do not specify a revision for a new key.")
	}
	c.audit("create", made.read.Key)
	if made.seconds > 0 {
		return c.done(c.CreateExpiring(c.r.Context(), made.read.Key, made.value, made.seconds))
	}
	return c.done(c.Create(c.r.Context(), made.read.Key, made.value, made.lease))
}

func (c *call) put() error {
	made, err := c.edit()
	if err != nil {
		return err
	}
	if made.read.Modified == 0 {
		return Refuse(Invalid, "An edit needs the revision at which the key was read.")
	}
	c.audit("update", made.read.Key)
	return c.done(c.Put(c.r.Context(), made.read, made.value))
}

// done tells from which revision on a change is seen.
func (c *call) done(revision int64, err error) error {
	if err != nil {
		return err
	}
	send(c.w, http.StatusOK, Changed{Revision: revision})
	return nil
}
