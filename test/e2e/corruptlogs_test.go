//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/test/promise"
)

// TestCorruptLogs: one member is away while clients write, and then the logs of the two others are
// corrupt, whose databases hold every write. The one that lacks them survives nobody, no volume is
// deleted, and the EtcdRestore that the condition names brings every write back. The same with the only
// member of another cluster.
func TestCorruptLogs(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	three := s.etcd("demo", 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.QuorumLoss, c.Spec.QuorumLossAfter = v1alpha1.QuorumLossSurvivor, &metav1.Duration{Duration: 10 * time.Second}
	})
	one := s.readyEtcd("one", 1)
	three.waitReady()

	letGo := three.hold(0)
	load := three.traffic(1)
	load.stop()
	before := three.volumes()
	three.corruptLogs(1, 2)
	// The old processes serve on for a moment, and would let the first member catch up.
	three.await("has found both logs corrupt", func(o *v1alpha1.EtcdCluster) error {
		found := slices.DeleteFunc(slices.Clone(o.Status.Members), func(m v1alpha1.MemberStatus) bool {
			return !strings.Contains(m.Message, "log cannot be read")
		})
		if len(found) < 2 {
			return fmt.Errorf("the members are %+v", o.Status.Members)
		}
		return nil
	})
	letGo()
	only := one.write("load", 20)
	one.corruptLogs(0)

	three.await("keeps what was acknowledged", func(o *v1alpha1.EtcdCluster) error {
		if r := o.Status.Restore; r != nil && r.Survivor != "" {
			promise.Broken(t, "%s survives, which lacks %d acknowledged writes", r.Survivor, len(load.keys.values))
			t.FailNow()
		}
		stalled := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionStalled)
		if stalled == nil || !strings.Contains(stalled.Message, "would lose acknowledged writes") {
			return errors.New("it does not say that a survivor would lose writes")
		}
		return nil
	})
	one.waitStalled("QuorumLost", "Its database can be read")
	back := one.restoreAsAdvised()
	if now := three.volumes(); !maps.Equal(now, before) {
		promise.Broken(t, "the volumes were %v and are %v", before, now)
	}
	three.restoreSays(three.restoreAsAdvised(), string(plan.ReasonRestored))
	one.restoreSays(back, string(plan.ReasonRestored))
	only.verify()
	load.verify()
}

// corruptLogs damages the logs of members once their databases hold all that was acknowledged, and
// deletes their pods by force.
func (c *cluster) corruptLogs(ordinals ...int) {
	c.t.Helper()
	last := "the last of " + c.space.name + "/" + c.name
	_, err := c.dial(c.member(ordinals[0])).Put(bounded(c.t), "last", last)
	must(c.t, err)
	var names []string
	for _, i := range ordinals {
		names = append(names, c.member(i))
		eventually(c.t, short, "the database of "+c.member(i)+" has all", func(context.Context) error {
			content, err := os.ReadFile(filepath.Join(c.disk(i), "data", "member", "snap", "db"))
			if err == nil && !bytes.Contains(content, []byte(last)) {
				err = errors.New("the last write is not there")
			}
			return err
		})
	}
	for _, i := range ordinals {
		must(c.t, flipInLog(c.disk(i), c.space.name))
	}
	c.force(names...)
}

// flipInLog changes one byte of a record that holds a text. Elsewhere, as in the length of a record, the
// log might seem to end there.
func flipInLog(disk, text string) error {
	files, err := filepath.Glob(filepath.Join(disk, "data", "member", "wal", "*.wal"))
	if err != nil || len(files) == 0 {
		return errors.Join(errors.New("there is no log"), err)
	}
	content, err := os.ReadFile(files[0])
	at := bytes.Index(content, []byte(text))
	if err != nil || at < 0 {
		return errors.Join(errors.New("the text is not in the log"), err)
	}
	return overwrite(files[0], int64(at), 1)
}

// advised is the source of an EtcdRestore in a message.
var advised = regexp.MustCompile(`backup: (\{.*\})`)

// restoreAsAdvised applies the EtcdRestore that the condition names.
func (c *cluster) restoreAsAdvised() *v1alpha1.EtcdRestore {
	c.t.Helper()
	message := meta.FindStatusCondition(c.object().Status.Conditions, v1alpha1.ConditionStalled).Message
	found := advised.FindStringSubmatch(message)
	if found == nil {
		c.t.Fatalf("no EtcdRestore is named: %s", message)
	}
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Name: c.name + "-back"}}
	r.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: c.name, Source: v1alpha1.RestoreFromBackup, Backup: &v1alpha1.RestoreSource{}}
	if err := yaml.UnmarshalStrict([]byte(found[1]), r.Spec.Backup); err != nil {
		c.t.Fatalf("%s: %v", found[1], err)
	}
	c.create(r)
	return r
}
