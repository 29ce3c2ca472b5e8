package job

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// volume takes a snapshot as an agent does: the whole of it, or none.
type volume struct {
	name    string
	has     []byte
	refuses error
	puts    int
}

func (v *volume) Name() string { return v.name }

func (v *volume) Put(_ context.Context, plain backupformat.Content, body io.Reader) error {
	v.puts++
	if v.refuses != nil || v.has != nil {
		if v.refuses != nil {
			_, _ = io.CopyN(io.Discard, body, 100)
		}
		_ = body.(io.Closer).Close() // as net/http does when it is answered early
		return v.refuses             // or it has that very snapshot
	}
	got, err := io.ReadAll(body)
	if err != nil {
		return err
	}
	sum := sha256.Sum256(got)
	if int64(len(got)) != plain.Size || hex.EncodeToString(sum[:]) != plain.SHA256 {
		return errors.New("it is not what was announced")
	}
	v.has = got
	return nil
}

// Every volume gets the very snapshot, also one that etcdctl wrote; a volume that has it
// already holds nobody up; when all have it nothing is read.
func TestSend(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	recipients, ids := ageKey(t)
	o := saving("good")
	o.Stream, o.Identities = stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}, ids
	save(t, source, st, o)
	must(t, st.PutBytes(t.Context(), "by-hand.db", true, source.content))
	for name, which := range map[string]Which{"a backup": {Name: "good"}, "a plain file": {Key: "by-hand.db"}} {
		t.Run(name, func(t *testing.T) {
			read, err := Read(t.Context(), st, which, ids)
			if err != nil || read.Plain.Size != int64(len(source.content)) {
				t.Errorf("read through: %+v, %v", read.Plain, err)
			}
			a, b, c := &volume{name: "a"}, &volume{name: "b", has: source.content}, &volume{name: "c"}
			for range 2 {
				sent, err := Send(t.Context(), st, which, ids, []Target{a, b, c})
				must(t, err)
				if sent.Plain.Size != int64(len(source.content)) || len(sent.Plain.SHA256) != 64 {
					t.Errorf("it tells %+v", sent.Plain)
				}
			}
			for _, v := range []*volume{a, b, c} {
				if !bytes.Equal(v.has, source.content) || v.puts != 2 {
					t.Errorf("%s has %d bytes after %d puts", v.name, len(v.has), v.puts)
				}
			}
		})
	}
}

// One that refuses is named, and nobody is left with a part; what is damaged, or does
// not open, reaches nobody.
func TestSendFails(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	recipients, ids := ageKey(t)
	_, wrong := ageKey(t)
	o := saving("good")
	o.Stream, o.Identities = stream.Options{Compression: backupformat.CompressionNone, Recipients: recipients}, ids
	save(t, source, st, o)
	full := &volume{name: "demo-1", refuses: errors.New("there is no room")}
	a, c := &volume{name: "a"}, &volume{name: "c"}
	_, err := Send(t.Context(), st, Which{Name: "good"}, ids, []Target{a, full, c})
	if ReasonOf(err) != backupformat.NotTaken || !strings.Contains(err.Error(), "demo-1 does not take it: there is no room") {
		t.Errorf("with a full volume: %v", err)
	}
	flipped := &damaging{Store: st, damage: func(_ string, b []byte) []byte {
		b = bytes.Clone(b)
		b[len(b)/2] ^= 1
		return b
	}}
	_, err = Read(t.Context(), flipped, Which{Name: "good"}, ids)
	wantReason(t, err, backupformat.Damaged)
	must(t, st.PutBytes(t.Context(), "nightly.db", true, source.content))
	must(t, st.PutBytes(t.Context(), "cut.db", true, source.content[:512*20]))
	for name, c := range map[string]struct {
		store  Store
		which  Which
		ids    stream.Identities
		reason backupformat.Reason
	}{
		"damaged":   {flipped, Which{Name: "good"}, ids, backupformat.Damaged},
		"wrong key": {st, Which{Name: "good"}, wrong, backupformat.WrongKey},
		"none":      {st, Which{Name: "bad"}, ids, backupformat.NoBackup},
		"plain":     {st, Which{Key: "cut.db"}, ids, backupformat.Damaged},

		"overwritten since it was verified": {st, Which{Key: "nightly.db", Trust: Trust{SHA256: strings.Repeat("0", 64)}}, ids, backupformat.NotTrusted},
	} {
		v := &volume{name: "v"}
		_, err := Send(t.Context(), c.store, c.which, c.ids, []Target{v})
		// It is the data that is to blame, and not the volume that got only a part.
		if ReasonOf(err) != c.reason || v.has != nil {
			t.Errorf("%s: %v with reason %s, the volume has %d bytes", name, err, ReasonOf(err), len(v.has))
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Send(ctx, st, Which{Name: "good"}, ids, []Target{&volume{name: "v"}}); err == nil {
		t.Error("nothing stops it")
	}
}

// absent is a member that is waited for until the Job's pod is told to stop.
type absent struct{ stop context.CancelCauseFunc }

func (absent) Name() string { return "demo-0" }

func (a absent) Put(ctx context.Context, _ backupformat.Content, _ io.Reader) error {
	a.stop(errors.New("terminated signal received"))
	<-ctx.Done()
	return context.Cause(ctx)
}

// A pod that is told to stop does not blame the member that it waits for.
func TestSendIsStopped(t *testing.T) {
	st := newStore(t)
	save(t, threeMembers(), st, saving("good"))
	ctx, stop := context.WithCancelCause(t.Context())
	_, err := Send(ctx, st, Which{Name: "good"}, stream.Identities{}, []Target{absent{stop}})
	wantReason(t, err, backupformat.Interrupted)
}

// Retention knows no restore of another namespace, and may delete a backup after it was verified.
// No volume gets anything then, not an older backup either.
func TestSendOfADeletedBackup(t *testing.T) {
	source, st := threeMembers(), newStore(t)
	save(t, source, st, saving("older"))
	m := save(t, source, st, saving("good")).Manifest
	which := Which{Name: m.Name, Trust: Trust{SHA256: m.Plain.SHA256}}
	for _, key := range []string{m.Data(), backupformat.ManifestName(m.Name)} {
		must(t, st.Delete(t.Context(), key))
		v := &volume{name: "a"}
		_, err := Send(t.Context(), st, which, stream.Identities{}, []Target{v})
		if ReasonOf(err) != backupformat.NoBackup || !strings.Contains(err.Error(), "Restore another backup") || v.puts > 0 {
			t.Errorf("without %s: %d volumes were written to: %v", key, v.puts, err)
		}
	}
}
