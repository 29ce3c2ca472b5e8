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
	"github.com/quorate/quorate/test/tier"
)

// TestSilentCorruption verifies that a member is replaced when a byte of a value changes on its disk, which etcd does
// not detect. The members' hashes are compared periodically and at each compaction. A follower or leader that differs
// twice is replaced, even if the follower restarts in between. A single member cannot be compared, and its backup
// reports that.
func TestSilentCorruption(t *testing.T) {
	tier.Declare(t, 121*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--compare-interval=5s"))
	ns.create(newBackupPVC(), newPVCStore())
	single := ns.createCluster("single", 1)
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	single.waitForReady()
	single.writeKeys("before", 5)
	backupStatus := single.createBackup("alone", pvcStore).waitForComplete().Status
	if text := formatConditions(backupStatus.Conditions); backupStatus.ConfirmedBy != "" || !strings.Contains(text, "No other member could confirm the keys") {
		t.Errorf("a backup of a single member is confirmed by %q: %s", backupStatus.ConfirmedBy, text)
	}
	single.delete()
	keys, w := c.writeKeys("before", 20), c.startWriter("")
	for round, pickVictim := range []func(leader string) string{
		func(leader string) string { return c.memberName((c.ordinal(leader) + 1) % 3) },
		func(leader string) string { return leader },
	} {
		value := strings.Repeat(fmt.Sprintf("silent-%d-", round), 8)
		_, err := c.client().Put(callContext(t), "silent", value)
		must(t, err)
		c.waitForHashComparison() // all hashes are still equal
		before := c.identities()
		victim := pickVictim(c.waitForReady().Status.Leader)
		eventually(t, shortTimeout, "the value is stored on the disk of "+victim, func(context.Context) error {
			defer c.freezeMember(victim)() // a concurrent write must not reuse the value's location in the file
			return corruptValue(c.volumeDir(c.ordinal(victim)), value)
		})
		if round == 0 {
			c.deletePod(victim)
		} else {
			c.compact()
			c.compact()
		}
		eventually(t, longTimeout, victim+" is replaced", func(context.Context) error {
			if current := memberIDs(c.object())[victim]; current == before.memberIDs[victim] || current == "" {
				return fmt.Errorf("it is %q still", current)
			}
			return nil
		})
		c.waitForReady()
		for name, id := range c.identities().memberIDs {
			if name != victim && id != before.memberIDs[name] {
				promise.Broken(t, "%s was replaced, and the value has changed on %s", name, victim)
			}
		}
		got, err := c.dial(victim).Get(callContext(t), "silent")
		must(t, err)
		if string(got.Kvs[0].Value) != value {
			promise.Broken(t, "%s serves %q", victim, got.Kvs[0].Value)
		}
	}
	w.waitForWrites(20)
	w.verify(c.client())
	keys.verify()
	c.assertHashesEqual()
	c.assertConverged(c.waitForReady())
}

// waitForHashComparison waits until the operator has started two hash comparisons, which implies that the first has
// finished.
func (c *cluster) waitForHashComparison() {
	c.t.Helper()
	for range 2 {
		previous := c.object().Status.Record.Intent
		eventually(c.t, mediumTimeout, "a comparison", func(context.Context) error {
			if current := c.object().Status.Record.Intent; current.Number == previous.Number || current.Action != "CompareKeys" {
				return fmt.Errorf("the last action is %+v", current)
			}
			return nil
		})
	}
}

// compact writes a key and compacts the history up to that revision.
func (c *cluster) compact() {
	c.t.Helper()
	eventually(c.t, mediumTimeout, "a compaction", func(context.Context) error {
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

// corruptValue changes one byte in every occurrence of the value in a member's database file.
func corruptValue(volumeDir, value string) error {
	file := filepath.Join(volumeDir, "data", "member", "snap", "db")
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	occurrences := 0
	for offset := 0; ; occurrences++ {
		next := bytes.Index(content[offset:], []byte(value))
		if next < 0 {
			break
		}
		offset += next + len(value)
		if _, err := f.WriteAt([]byte("X"), int64(offset-1)); err != nil {
			_ = f.Close()
			return err
		}
	}
	if occurrences == 0 {
		_ = f.Close()
		return fmt.Errorf("it is not in %s", file)
	}
	return f.Close()
}
