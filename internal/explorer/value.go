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

// read has a value fetched and made readable, when there is memory for it.
func (c *call) read(key string, revision int64, use func(keyspace.KeyValue)) error {
	ctx := c.r.Context()
	if err := c.reading.Acquire(ctx, 1); err != nil {
		return err
	}
	defer c.reading.Release(1)
	kv, err := c.Get(ctx, key, revision)
	if err != nil {
		return err
	}
	return c.limits.decode(ctx, c.place.ID, func() { use(kv) })
}

// asked is what the requests for one value have in common. All of a Secret is shown only to whoever asks for it and may.
func (c *call) asked() (key string, revision int64, sight kubevalue.Sight, err error) {
	p := c.params()
	key, revision = p.key(), p.number("revision")
	if p.err != nil || p.query.Get("reveal") != "true" {
		return key, revision, kubevalue.Masked, p.err
	}
	if err := c.may(Reveal); err != nil {
		return "", 0, kubevalue.Masked, err
	}
	c.audit("reveal", key)
	return key, revision, kubevalue.Revealed, nil
}

func (c *call) value() error {
	key, revision, sight, err := c.asked()
	if err != nil {
		return err
	}
	c.audit("get", key)
	var answer []byte
	err = c.read(key, revision, func(kv keyspace.KeyValue) { answer, err = json.Marshal(c.describe(kv, sight)) })
	if errors.Is(err, keyspace.ErrNoKey) {
		err = c.deleted(key, revision)
	}
	if err != nil {
		return err
	}
	write(c.w, http.StatusOK, answer)
	return nil
}

// deleted says of a missing key until when it was there, if etcd still has that.
func (c *call) deleted(key string, revision int64) error {
	last, err := c.LastThere(c.r.Context(), key, revision)
	if err != nil {
		return err
	}
	return &Error{Code: Missing, Message: fmt.Sprintf("This key was deleted at revision %d.", last+1), Last: last}
}

// download gives the stored bytes. Those of a Secret would reveal it.
func (c *call) download() error {
	key, revision, sight, err := c.asked()
	if err != nil {
		return err
	}
	c.audit("download", key)
	var stored []byte
	isMasked := false
	err = c.read(key, revision, func(kv keyspace.KeyValue) {
		stored = []byte(kv.Value)
		isMasked = sight == kubevalue.Masked && kubevalue.HasSecrets(stored)
	})
	if err != nil {
		return err
	}
	if isMasked {
		return Refuse(Refused, "This value contains Secret data. Reveal it to download it.")
	}
	c.w.Header().Set("Content-Type", "application/octet-stream")
	c.w.Header().Set("Content-Length", strconv.Itoa(len(stored)))
	c.w.Header().Set("Content-Disposition", "attachment; filename="+strconv.Quote(fileName(key)))
	_ = http.NewResponseController(c.w).SetWriteDeadline(time.Now().Add(4 * writeTimeout)) // may be large
	_, _ = c.w.Write(stored)
	return nil
}

// fileName is the last part of a key, as far as any system takes it.
func fileName(key string) string {
	name := strings.Map(func(r rune) rune {
		if r == '.' || r == '-' || r == '_' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '_'
	}, key[strings.LastIndex(strings.TrimSuffix(key, "/"), "/")+1:])
	return strings.Trim(name[:min(len(name), 100)], ".") + ".value"
}

// What of a key's history is shown.
const (
	maxHistory     = 50
	maxHistorySize = 4 << 20
)

func (c *call) history() error {
	key, revision, sight, err := c.asked()
	if err != nil {
		return err
	}
	c.audit("history", key)
	history, size := History{Values: []Value{}}, 0
	for {
		var value Value
		err := c.read(key, revision, func(kv keyspace.KeyValue) { value = c.describe(kv, sight) })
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
		if size += len(value.Key) + len(value.Text) + len(value.Bytes); len(history.Values) == maxHistory || size > maxHistorySize {
			history.More = true
			break
		}
		revision = value.Modified - 1
	}
	send(c.w, http.StatusOK, history)
	return nil
}

// describe makes a value readable, and says whether it can be edited.
func (c *call) describe(kv keyspace.KeyValue, sight kubevalue.Sight) Value {
	v := show(kv, sight)
	switch {
	case c.place.ReadOnly != "":
		v.Refusal = c.place.ReadOnly
	case c.isProtected(kv.Key):
		v.Refusal = registryRefusal(v)
	case v.Masked:
		v.Refusal = "Secret data in this value is masked. Reveal it to edit the value."
	}
	return v
}

// show makes a value readable. Its Refusal is what the value itself is reason for.
func show(kv keyspace.KeyValue, sight kubevalue.Sight) Value {
	stored := []byte(kv.Value)
	v := Value{Key: encode(kv.Key), Created: kv.Created, Modified: kv.Modified, Writes: kv.Writes, Lease: leaseID(kv.Lease), Size: len(stored)}
	if len(stored) > maxShown {
		v.setType(kubevalue.TypeOf(stored), kubevalue.HasSecrets(stored), sight)
		v.Note = fmt.Sprintf("The value is %.1f MiB. Values larger than 1 MiB are not shown. Download it.", float64(len(stored))/(1<<20))
		v.Refusal = "It is larger than 1 MiB, and can only be downloaded here."
		return v
	}
	seen := kubevalue.Read(stored, sight)
	seen.ReadOnly = bounds.Text(seen.ReadOnly) // a decoder's error may quote the value
	isObject, isLossy := seen.Kind != "", seen.Format == kubevalue.JSON && !utf8.Valid(stored)
	if isLossy && !isObject {
		seen.Format = kubevalue.Binary
	}
	v.setType(seen, seen.HasSecrets, sight)
	switch {
	case seen.YAML != "":
		v.Text = seen.YAML
	case seen.Fields != "":
		v.Text, v.Note = seen.Fields, seen.ReadOnly
	case isObject || isRegistry(kv.Key) || seen.Format == kubevalue.Protobuf:
		v.Note = seen.ReadOnly
	}
	if !isObject && !v.Masked && (seen.Format == kubevalue.Text || seen.Format == kubevalue.JSON) {
		v.Text = kv.Value
	}
	switch {
	case isLossy && isObject:
		v.Refusal = "It contains bytes that are not valid UTF-8, and an edit would lose them."
	case isObject, seen.Format == kubevalue.Encrypted, seen.Format == kubevalue.CBOR:
		v.Refusal = seen.ReadOnly
	}
	if !v.Masked {
		v.Bytes = encode(kv.Value)
	}
	return v
}

func (v *Value) setType(of kubevalue.Value, hasSecrets bool, sight kubevalue.Sight) {
	v.Format, v.APIVersion, v.Kind = strings.ToLower(string(of.Format)), bounds.Text(of.APIVersion), bounds.Text(of.Kind)
	v.Masked, v.Revealed = hasSecrets && sight == kubevalue.Masked, hasSecrets && sight == kubevalue.Revealed
}

func leaseID(id int64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatInt(id, 16)
}
