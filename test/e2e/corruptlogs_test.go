//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestCorruptLogs verifies recovery when one member misses writes and the WALs of the other two are then corrupted,
// while their databases hold every write. The stale member is not chosen as the survivor, and no volume is deleted.
// The EtcdRestore that the condition recommends recovers every write. The same holds for a single-member cluster.
func TestCorruptLogs(t *testing.T) {
	tier.Declare(t, 75*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createCluster("demo", 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.QuorumLoss.Policy, c.Spec.QuorumLoss.After = v1alpha1.QuorumLossSurvivor, &v1alpha1.Duration{Duration: 10 * time.Second}
	})
	single := ns.createReadyCluster("one", 1)
	c.waitForReady()

	release := c.stopMember(0)
	load := c.startMemberLoad(1)
	load.stop()
	before := c.volumeNames()
	c.corruptWALs(1, 2)
	// The old processes keep serving for a moment, and would let the first member catch up.
	c.waitFor("has found both logs corrupt", func(o *v1alpha1.EtcdCluster) error {
		corruptMembers := slices.DeleteFunc(slices.Clone(o.Status.Members), func(m v1alpha1.MemberStatus) bool {
			return !strings.Contains(m.Message, "log cannot be read")
		})
		if len(corruptMembers) < 2 {
			return fmt.Errorf("the members are %+v", o.Status.Members)
		}
		return nil
	})
	release()
	singleKeys := single.writeKeys("load", 20)
	single.corruptWALs(0)

	c.waitFor("keeps the acknowledged writes", func(o *v1alpha1.EtcdCluster) error {
		if r := o.Status.Record.Restore; r != nil && r.Survivor != "" {
			promise.Broken(t, "%s survives, which lacks %d acknowledged writes", r.Survivor, len(load.keys.values))
			t.FailNow()
		}
		stalled := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionStalled)
		if stalled == nil || !strings.Contains(stalled.Message, "would lose acknowledged writes") {
			return errors.New("it does not say that a survivor would lose writes")
		}
		return nil
	})
	single.waitForStalled("QuorumLost", "The database of one-0 can be read")
	single.restoreFromDatabase()
	if current := c.volumeNames(); !maps.Equal(current, before) {
		promise.Broken(t, "the volumes were %v and are %v", before, current)
	}
	c.restoreFromDatabase()
	singleKeys.verify()
	load.verify()
}

// corruptWALs waits until the members' databases hold all acknowledged writes, corrupts their WALs, and force-deletes
// their pods.
func (c *cluster) corruptWALs(ordinals ...int) {
	c.t.Helper()
	marker := "the last of " + c.namespace.name + "/" + c.name
	_, err := c.dial(c.memberName(ordinals[0])).Put(callContext(c.t), "last", marker)
	must(c.t, err)
	var names []string
	for _, i := range ordinals {
		names = append(names, c.memberName(i))
		eventually(c.t, shortTimeout, "the database of "+c.memberName(i)+" has all writes", func(context.Context) error {
			content, err := os.ReadFile(filepath.Join(c.volumeDir(i), "data", "member", "snap", "db"))
			if err == nil && !bytes.Contains(content, []byte(marker)) {
				err = errors.New("the last write is not there")
			}
			return err
		})
	}
	for _, i := range ordinals {
		must(c.t, corruptWALRecord(c.volumeDir(i), c.namespace.name))
	}
	c.forceDeletePods(names...)
}

// corruptWALRecord changes one byte of the WAL record that contains the text. A change elsewhere, such as in a
// record's length, could look like the end of the log.
func corruptWALRecord(volumeDir, text string) error {
	files, err := filepath.Glob(filepath.Join(volumeDir, "data", "member", "wal", "*.wal"))
	if err != nil || len(files) == 0 {
		return errors.Join(errors.New("there is no log"), err)
	}
	content, err := os.ReadFile(files[0])
	offset := bytes.Index(content, []byte(text))
	if err != nil || offset < 0 {
		return errors.Join(errors.New("the text is not in the log"), err)
	}
	return overwriteBytes(files[0], int64(offset), 1)
}

// restoreFromDatabase runs the command that the Stalled condition has for a readable database.
func (c *cluster) restoreFromDatabase() {
	c.t.Helper()
	restore := cure.Follow(c.t, advice.RestoreFromDatabase).Reached(readMessage(c.object(), v1alpha1.ConditionStalled))
	created, _, _ := strings.Cut(c.runPrinted(restore.Command()), " ")
	c.waitForRestoreReason(&v1alpha1.EtcdRestore{Name: path.Base(created)}, string(reason.Complete))
	restore.Cured(readyCondition(c.waitForReady()).Reason)
}
