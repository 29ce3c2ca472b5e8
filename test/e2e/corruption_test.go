//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/promise"
)

// TestSilentCorruption: a byte flips in a value on a member's disk, which etcd does not notice. The
// members' keys are compared now and then, and at each compaction; twice named, the member is replaced,
// follower or leader. That the follower restarts in between does not hide it. A single member has nobody to compare with, and its backup says so.
func TestSilentCorruption(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	op := s.operator(flag("--compare-interval=5s"))
	s.create(volumeStore())
	single := s.etcd("single", 1)
	c := s.readyEtcd("demo", 3, operatedBy(op.identity()))
	single.waitReady()
	single.write("before", 5)
	alone := single.backup("alone", intoVolume).complete().Status
	if text := conditionsText(alone.Conditions); alone.ConfirmedBy != "" || !strings.Contains(text, "No other member could confirm the keys") {
		t.Errorf("a backup of a single member is confirmed by %q: %s", alone.ConfirmedBy, text)
	}
	single.delete()
	keys, w := c.write("before", 20), c.writer("")
	for round, pick := range []func(leader string) string{
		func(leader string) string { return c.member((c.ordinal(leader) + 1) % 3) },
		func(leader string) string { return leader },
	} {
		value := strings.Repeat(fmt.Sprintf("silent-%d-", round), 8)
		_, err := c.client().Put(bounded(t), "silent", value)
		must(t, err)
		c.compared() // all agree
		before := c.identities()
		victim := pick(c.waitReady().Status.Leader)
		eventually(t, short, "the value lies on the disk of "+victim, func(context.Context) error {
			defer c.freeze(victim)() // what is written meanwhile must not take the value's place
			return flip(c.disk(c.ordinal(victim)), value)
		})
		if round == 0 {
			c.deletePod(victim)
		} else {
			c.compact()
			c.compact()
		}
		eventually(t, long, victim+" is replaced", func(context.Context) error {
			if now := memberIDs(c.object())[victim]; now == before.ids[victim] || now == "" {
				return fmt.Errorf("it is %q still", now)
			}
			return nil
		})
		c.waitReady()
		for name, id := range c.identities().ids {
			if name != victim && id != before.ids[name] {
				promise.Broken(t, "%s was replaced, and the value has changed on %s", name, victim)
			}
		}
		got, err := c.dial(victim).Get(bounded(t), "silent")
		must(t, err)
		if string(got.Kvs[0].Value) != value {
			promise.Broken(t, "%s serves %q", victim, got.Kvs[0].Value)
		}
	}
	w.progress(20)
	w.verify(c.client())
	keys.verify()
	c.sameEverywhere()
	c.settled(c.waitReady())
}

// compared waits until the operator has begun two comparisons: the first is over then.
func (c *cluster) compared() {
	c.t.Helper()
	for range 2 {
		last := c.object().Status.Intent
		eventually(c.t, medium, "a comparison", func(context.Context) error {
			if now := c.object().Status.Intent; now.Number == last.Number || now.Action != "CompareKeys" {
				return fmt.Errorf("the last thing done is %+v", now)
			}
			return nil
		})
	}
}

// compact drops the history up to a new write.
func (c *cluster) compact() {
	c.t.Helper()
	eventually(c.t, medium, "a compaction", func(context.Context) error {
		client := c.client()
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		defer cancel()
		put, err := client.Put(ctx, "beat", "of the test")
		if err == nil {
			_, err = client.Compact(ctx, put.Header.Revision)
		}
		return err
	})
}

// flip changes one byte of a value wherever it lies in a member's database.
func flip(disk, value string) error {
	file := filepath.Join(disk, "data", "member", "snap", "db")
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	found := 0
	for at := 0; ; found++ {
		next := bytes.Index(content[at:], []byte(value))
		if next < 0 {
			break
		}
		at += next + len(value)
		if _, err := f.WriteAt([]byte("X"), int64(at-1)); err != nil {
			_ = f.Close()
			return err
		}
	}
	if found == 0 {
		_ = f.Close()
		return fmt.Errorf("it is not in %s", file)
	}
	return f.Close()
}
