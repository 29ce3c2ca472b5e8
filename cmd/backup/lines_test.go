//go:build lines

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/realetcd"
)

// TestLinesExternal34 backs up a real etcd 3.4, and verifies each backup by a restore with 3.5.
func TestLinesExternal34(t *testing.T) {
	client, _ := realetcd.StartCluster34(t, "a", "b", "c")
	secret, volume := map[string]string{"endpoints": strings.Join(client.Endpoints(), ",")}, t.TempDir()
	save := func(code int, name backupformat.Name, verifyWith string) backupformat.Result {
		r := saveExternal(t, volume, name, secret["endpoints"], secret)
		r.Source.VerifyWith, r.Save.Attempts = verifyWith, 0
		return runRequest(t, code, r)
	}
	saveAndVerify := func(name backupformat.Name) backupformat.Result {
		result := save(0, name, "3.5")
		m := result.Save.Manifest
		file := fetchSnapshot(t, volume, "", selection{Name: m.Name})
		out, err := exec.Command(filepath.Join(os.Getenv("MEMBER_TEST_LINES"), "3.5.member"), "prove", "--snapshot="+file, "--dir="+t.TempDir(),
			"--sha256="+m.Plain.SHA256, fmt.Sprint("--hash=", m.HashKV.Hash), fmt.Sprint("--hash-revision=", m.HashKV.Revision),
			fmt.Sprint("--compact-revision=", m.HashKV.CompactRevision)).Output()
		if err != nil || !strings.Contains(string(out), `"compared":"HashKV"`) || m.ConfirmedBy == "" {
			t.Errorf("%s: %v: %s of %+v", name, err, out, m)
		}
		return result
	}
	write := func(op clientv3.Op) int64 {
		response, err := client.Txn(t.Context()).Then(op).Commit()
		must(t, err)
		return response.Header.Revision
	}
	for _, key := range []string{"a", "b", "a", "c"} {
		write(clientv3.OpPut(key, "value"))
	}
	refused := save(backupformat.ExitRefused, "first", "3.7")
	if !strings.Contains(refused.Message, "It needs etcd 3.5") {
		t.Errorf("the result is %+v", refused)
	}
	cure.Follow(t, advice.SetVerifyWith).Reached(explain(refused)).Cured(saveAndVerify("first").Reason)
	for name, op := range map[string]clientv3.Op{"put": clientv3.OpPut("a", "last"), "deletion": clientv3.OpDelete("b")} {
		_, err := client.Compact(t.Context(), write(op), clientv3.WithCompactPhysical())
		must(t, err)
		saveAndVerify(backupformat.Name("idle-and-compacted-at-" + name))
		write(clientv3.OpPut("d", name))
		saveAndVerify(backupformat.Name("compacted-at-" + name))
	}
	fence := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: 0x71756f7261746500, Alarm: etcdserverpb.AlarmType_CORRUPT}
	_, err := etcdserverpb.NewMaintenanceClient(client.ActiveConnection()).Alarm(t.Context(), fence)
	must(t, err)
	saveAndVerify("fenced-by-an-import")
	realetcd.EnableAuthWithReader(t, client, "reader", "/")
	secret["username"], secret["password"] = "root", realetcd.Password
	saveAndVerify("with-password")
}

// TestLinesExternal34WithoutQuorum verifies that the member list of etcd 3.4, which is local, is not taken for a quorum.
func TestLinesExternal34WithoutQuorum(t *testing.T) {
	client, processes := realetcd.StartCluster34(t, "a", "b")
	must(t, processes[1].Kill())
	url := client.Endpoints()[0]
	result := runRequest(t, 1, saveExternal(t, t.TempDir(), "first", url, map[string]string{"endpoints": url}))
	if result.Reason != backupformat.NoQuorum {
		t.Errorf("got %+v", result)
	}
}
