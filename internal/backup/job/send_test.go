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
	"testing/iotest"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// fakeVolume is a Target that, like an agent, stores either the complete snapshot or nothing.
type fakeVolume struct {
	name     string
	snapshot []byte
	putErr   error
	putCalls int
	// acceptsZstd is false for an agent of an earlier build.
	acceptsZstd   bool
	wasCompressed bool
}

func (v *fakeVolume) Name() string { return v.name }

func (v *fakeVolume) AcceptsZstd(context.Context) (bool, error) { return v.acceptsZstd, nil }

func (v *fakeVolume) Put(_ context.Context, upload Upload, body io.Reader) error {
	plain := upload.Plain
	v.putCalls++
	if v.putErr != nil || v.snapshot != nil {
		if v.putErr != nil {
			_, _ = io.CopyN(io.Discard, body, 100)
		}
		_ = body.(io.Closer).Close() // net/http also closes the body after an early response
		return v.putErr              // nil if the volume already has the snapshot
	}
	got, err := io.ReadAll(body)
	if v.wasCompressed = upload.IsCompressed; err == nil && upload.IsCompressed {
		got, err = zstd.DecodeTo(nil, got)
	}
	if err != nil {
		return err
	}
	sum := sha256.Sum256(got)
	if int64(len(got)) != plain.Size || hex.EncodeToString(sum[:]) != plain.SHA256 {
		return errors.New("it is not what was announced")
	}
	v.snapshot = got
	return nil
}

// TestSend verifies that every volume receives the exact snapshot, including one written by etcdctl. A volume that
// already has it does not block the rest, and Send succeeds if no volume needs to read it.
func TestSend(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	recipients, ids := newAgeKeyPair(t)
	o := newSaveOptions("good")
	o.Stream, o.Identities = stream.Options{Compression: backupformat.CompressionZstd, Recipients: recipients}, ids
	mustSave(t, source, st, o)
	must(t, st.PutBytes(t.Context(), "by-hand.db", true, source.content))
	for name, selector := range map[string]testSelection{"a backup": byName("good"), "a plain file": byFile("by-hand.db")} {
		t.Run(name, func(t *testing.T) {
			result, err := selector.reader(st, ids).Read(t.Context(), selector.Selection)
			if err != nil || result.Plain.Size != int64(len(source.content)) {
				t.Errorf("read through: %+v, %v", result.Plain, err)
			}
			a, b, c := &fakeVolume{name: "a"}, &fakeVolume{name: "b", snapshot: source.content}, &fakeVolume{name: "c"}
			for range 2 {
				sent, err := selector.reader(st, ids).Send(t.Context(), selector.Selection, []Target{a, b, c})
				must(t, err)
				if sent.Plain.Size != int64(len(source.content)) || len(sent.Plain.SHA256) != 64 {
					t.Errorf("Send returned %+v", sent.Plain)
				}
			}
			for _, v := range []*fakeVolume{a, b, c} {
				if !bytes.Equal(v.snapshot, source.content) || v.putCalls != 2 {
					t.Errorf("%s has %d bytes after %d puts", v.name, len(v.snapshot), v.putCalls)
				}
			}
		})
	}
}

// TestSendCompressed verifies that a zstd backup stays compressed, unless a volume cannot decompress it.
func TestSendCompressed(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	recipients, ids := newAgeKeyPair(t)
	for _, compression := range []backupformat.Compression{backupformat.CompressionZstd, backupformat.CompressionNone} {
		o := newSaveOptions(backupformat.Name(compression))
		o.Stream, o.Identities = stream.Options{Compression: compression, Recipients: recipients}, ids
		mustSave(t, source, st, o)
		for _, allAccept := range []bool{true, false} {
			a, b, c := &fakeVolume{acceptsZstd: true}, &fakeVolume{acceptsZstd: allAccept}, &fakeVolume{acceptsZstd: true}
			_, err := (Reader{Store: st, Identities: ids}).Send(t.Context(), byName(o.Name).Selection, []Target{a, b, c})
			must(t, err)
			for _, v := range []*fakeVolume{a, b, c} {
				if !bytes.Equal(v.snapshot, source.content) || v.wasCompressed != (allAccept && compression == backupformat.CompressionZstd) {
					t.Errorf("%s, all accept zstd %t: %d bytes, compressed %t", compression, allAccept, len(v.snapshot), v.wasCompressed)
				}
			}
		}
	}
}

// interruptedStore loses the connection in the middle of each download.
type interruptedStore struct{ Store }

func (s interruptedStore) Get(ctx context.Context, key string) (io.ReadCloser, store.Object, error) {
	src, object, err := s.Store.Get(ctx, key)
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(io.LimitReader(src, object.Size/2), iotest.ErrReader(&store.Error{Reason: backupformat.Interrupted})), src}, object, err
}

// TestSendFails verifies that the error names the volume that rejects the snapshot, and that no volume keeps data that
// is partial, damaged or cannot be decrypted.
func TestSendFails(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	recipients, ids := newAgeKeyPair(t)
	_, wrongIdentities := newAgeKeyPair(t)
	o := newSaveOptions("good")
	o.Stream, o.Identities = stream.Options{Compression: backupformat.CompressionNone, Recipients: recipients}, ids
	mustSave(t, source, st, o)
	fullVolume := &fakeVolume{name: "demo-1", putErr: errors.New("there is no room")}
	a, c := &fakeVolume{name: "a"}, &fakeVolume{name: "c"}
	_, err := (Reader{Store: st, Identities: ids}).Send(t.Context(), byName("good").Selection, []Target{a, fullVolume, c})
	if ReasonOf(err) != backupformat.SnapshotNotDelivered || !strings.Contains(err.Error(), "demo-1 does not take it: there is no room") {
		t.Errorf("with a full volume: %v", err)
	}
	corruptStore := &faultyStore{Store: st, corrupt: func(_ string, b []byte) []byte {
		b = bytes.Clone(b)
		b[len(b)/2] ^= 1
		return b
	}}
	_, err = (Reader{Store: corruptStore, Identities: ids}).Read(t.Context(), byName("good").Selection)
	assertReason(t, err, backupformat.Damaged)
	must(t, st.PutBytes(t.Context(), "nightly.db", true, source.content))
	must(t, st.PutBytes(t.Context(), "cut.db", true, source.content[:512*20]))
	for name, c := range map[string]struct {
		store    Store
		selector testSelection
		ids      stream.Identities
		reason   backupformat.Reason
	}{
		"damaged":   {corruptStore, byName("good"), ids, backupformat.Damaged},
		"cut off":   {interruptedStore{st}, byName("good"), ids, backupformat.Interrupted},
		"wrong key": {st, byName("good"), wrongIdentities, backupformat.WrongKey},
		"none":      {st, byName("bad"), ids, backupformat.NoBackup},
		"plain":     {st, byFile("cut.db"), ids, backupformat.Damaged},

		"overwritten since it was verified": {st, byFile("nightly.db").withSHA256(strings.Repeat("0", 64)), ids, backupformat.NotTrusted},
	} {
		v := &fakeVolume{name: "v"}
		_, err := c.selector.reader(c.store, c.ids).Send(t.Context(), c.selector.Selection, []Target{v})
		// The reason must blame the data, not the volume that received only part of it.
		if ReasonOf(err) != c.reason || v.snapshot != nil {
			t.Errorf("%s: %v with reason %s, the volume has %d bytes", name, err, ReasonOf(err), len(v.snapshot))
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := (Reader{Store: st, Identities: ids}).Send(ctx, byName("good").Selection, []Target{&fakeVolume{name: "v"}}); err == nil {
		t.Error("Send ignores a cancelled context")
	}
}

// unreachableTarget simulates a member that the Job is still waiting for when its pod is terminated.
type unreachableTarget struct{ stop context.CancelCauseFunc }

func (unreachableTarget) Name() string { return "demo-0" }

func (unreachableTarget) AcceptsZstd(context.Context) (bool, error) { return true, nil }

func (a unreachableTarget) Put(ctx context.Context, _ Upload, _ io.Reader) error {
	a.stop(errors.New("terminated signal received"))
	<-ctx.Done()
	return context.Cause(ctx)
}

// TestSendIsStopped verifies that a terminated pod does not blame the member that it was waiting for.
func TestSendIsStopped(t *testing.T) {
	st := newStore(t)
	mustSave(t, newThreeMemberCluster(), st, newSaveOptions("good"))
	ctx, stop := context.WithCancelCause(t.Context())
	_, err := (Reader{Store: st}).Send(ctx, byName("good").Selection, []Target{unreachableTarget{stop}})
	assertReason(t, err, backupformat.Interrupted)
}

// TestSendOfADeletedBackup verifies that no volume receives anything, not even an older backup, if the backup is
// deleted after it was verified. Retention can do that, because it does not see restores in other namespaces.
func TestSendOfADeletedBackup(t *testing.T) {
	source, st := newThreeMemberCluster(), newStore(t)
	mustSave(t, source, st, newSaveOptions("older"))
	m := mustSave(t, source, st, newSaveOptions("good")).Manifest
	selector := byName(m.Name).withSHA256(m.Plain.SHA256)
	for _, key := range []string{m.DataKey(), m.Name.ManifestKey()} {
		must(t, st.Delete(t.Context(), key))
		v := &fakeVolume{name: "a"}
		_, err := selector.reader(st, stream.Identities{}).Send(t.Context(), selector.Selection, []Target{v})
		if ReasonOf(err) != backupformat.NoBackup || !strings.Contains(err.Error(), "has deleted it") || v.putCalls > 0 {
			t.Errorf("without %s: %d volumes were written to: %v", key, v.putCalls, err)
		}
	}
}
