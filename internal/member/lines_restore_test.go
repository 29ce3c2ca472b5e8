//go:build lines && !etcd35 && !etcd36

package member

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/realetcd"
)

// TestLinesRestore verifies that a snapshot can be restored on the same or the next release line, and that the
// restored cluster can be upgraded. A release line that cannot read the snapshot rejects the upload.
func TestLinesRestore(t *testing.T) {
	for from, c := range map[string]struct {
		upgradePaths map[string][]string // maps the release line of the restore to the later upgrades
		wantRefusals map[string]memberapi.Reason
	}{
		"3.5": {map[string][]string{"3.5": {"3.6", "3.7"}, "3.6": {"3.7"}}, map[string]memberapi.Reason{"3.7": memberapi.ReasonOlderData}},
		"3.6": {map[string][]string{"3.7": nil}, map[string]memberapi.Reason{"3.5": memberapi.ReasonNewerData}},
		"3.7": {nil, map[string]memberapi.Reason{"3.6": memberapi.ReasonNewerData, "3.5": memberapi.ReasonNewerData}},
	} {
		t.Run(from, func(t *testing.T) {
			t.Parallel()
			old := newFormedProcessCluster(t, from)
			putKeys(t, old.pods[0], 30, 10)
			s := takeSnapshot(t, old.pods[0])
			for line, reason := range c.wantRefusals {
				cluster := newProcessCluster(t, line)
				if err := cluster.pods[0].stage(s); !isRefusal(err, reason) {
					t.Errorf("on %s: %v", line, err)
				}
			}
			for line, upgrades := range c.upgradePaths {
				cluster := newProcessCluster(t, line)
				restoreInto(t, cluster.pods, cluster.pods, s, s.restoreOptions())
				cluster.rollingRestart(line)
				for _, next := range upgrades {
					cluster.upgrade(next)
				}
				if keys := getAllKeys(t, cluster.pods[0]); len(keys) < 30+3 {
					t.Errorf("from %s by %s: %v", from, line, keys)
				}
			}
		})
	}
}

// TestLinesRestore34 follows the advice for a snapshot of a real etcd 3.4, and then upgrades the restored cluster.
func TestLinesRestore34(t *testing.T) {
	client, _ := realetcd.StartCluster34(t, "old")
	putKey(t, client, "from-3.4", "v")
	var content bytes.Buffer
	waitFor(t, "a snapshot with the cluster version", func() bool {
		response, err := client.SnapshotWithVersion(t.Context())
		must(t, err)
		content.Reset()
		_, err = content.ReadFrom(response.Snapshot)
		must(t, errors.Join(err, response.Snapshot.Close()))
		return bytes.Contains(content.Bytes(), []byte("clusterVersion3.4"))
	})
	s := snapshotFromBytes(content.Bytes())
	refusal, ok := errors.AsType[*memberapi.Refusal](newProcessCluster(t, "3.6").pods[0].stage(s))
	if !ok || refusal.Reason != memberapi.ReasonOlderData || !strings.Contains(refusal.Message, "release of 3.5") {
		t.Fatalf("3.6 answers the snapshot with %+v", refusal)
	}
	refused, cluster := newProcessCluster(t, "3.7").runSendJob(s), newProcessCluster(t, "3.5")
	if accepted := cluster.runSendJob(s); refused.Reason != "SnapshotRefused" || !strings.Contains(refused.Message, "release of 3.5") || accepted.Reason != "" {
		t.Errorf("the Job ends with %+v on 3.7, and with %+v on 3.5", refused, accepted)
	}
	restoreInto(t, cluster.pods, cluster.pods, s, s.restoreOptions())
	cluster.pods[0].awaitState(memberapi.StateRunning)
	cluster.rollingRestart("3.5")
	cluster.upgrade("3.6")
	cluster.upgrade("3.7")
	requireKey(t, cluster.pods[0], "from-3.4")
}

// runSendJob sends a snapshot file to all members with the program of a restore's Job.
func (c *processCluster) runSendJob(s testSnapshot) backupformat.Result {
	request := c.newSendRequest(map[string][]byte{"old.db": s.content})
	request.Store.URL, request.Selection.File = "file://"+request.Paths.Control, "old.db"
	return runJob(c.t, request)
}

// newSendRequest returns a request without a source that sends to all members. Paths.Control also has the given files.
func (c *processCluster) newSendRequest(files map[string][]byte) backupformat.Request {
	dir, ca := c.t.TempDir(), c.pods[0].cas.control
	files["restore.crt"], files["restore.key"] = ca.issueCert(memberapi.RestoreCommonName)
	files["control-ca.crt"] = ca.pem()
	for name, content := range files {
		must(c.t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	request := backupformat.Request{Paths: backupformat.Paths{Control: dir, Result: "/dev/stdout"}, Send: &backupformat.Send{Volumes: map[string]string{}}}
	for _, p := range c.pods {
		request.Send.Volumes[p.host] = p.report().Volume.ID
	}
	return request
}

func runJob(t *testing.T, request backupformat.Request) backupformat.Result {
	out, runErr := exec.CommandContext(t.Context(), filepath.Join(os.Getenv(binariesDirEnv), "backup"), request.Encode()).Output()
	result, err := backupformat.DecodeResult(out)
	if err != nil {
		t.Error(errors.Join(runErr, err))
	}
	return result
}
