package main

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/realetcd"
)

// TestQuery lists, selects and downloads an encrypted backup through one Job, and then a damaged one.
func TestQuery(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	must(t, err)
	keys := t.TempDir()
	must(t, os.WriteFile(filepath.Join(keys, "recipients"), []byte(key.Recipient().String()), 0o600))
	must(t, os.WriteFile(filepath.Join(keys, "identities"), []byte(key.String()), 0o600))
	url := realetcd.StartCluster(t, "a")[0].ClientURL
	volume := t.TempDir()
	r := saveExternal(t, volume, "first", url, map[string]string{"endpoints": url})
	r.Paths.Age = keys
	m := runRequest(t, 0, r).Save.Manifest
	storeBackup(t, volume, "other/demo/manual.u1", 0xb)

	ctx, deleteJob := context.WithCancel(t.Context())
	defer deleteJob()
	token, address, exitCode := transfer.NewToken(), freeport.Address(t), make(chan int, 1)
	r = request{Store: r.Store, Paths: r.Paths, Listen: address, Query: &backupformat.Query{TokenHash: token.Hash()}}
	go func() { exitCode <- run(ctx, []string{r.Encode()}, io.Discard) }()
	dial := func(context.Context) (net.Conn, error) { return net.Dial("tcp", address) }
	client, err := query.Connect(ctx, dial, token)
	for ; err != nil && len(exitCode) == 0; client, err = query.Connect(ctx, dial, token) {
		time.Sleep(10 * time.Millisecond)
	}
	must(t, err)
	defer client.Close()
	for _, queryPath := range []string{query.PathCatalog, query.PathSelect, query.PathSnapshot} {
		resp, err := http.Post("http://"+address+queryPath, "", strings.NewReader("{}"))
		if must(t, err); resp.Body.Close() != nil || resp.StatusCode != http.StatusForbidden {
			t.Errorf("%s answers without the token: %s", queryPath, resp.Status)
		}
	}
	if entries, err := client.ReadCatalog(ctx, m.Name.Dir()); err != nil || len(entries) != 1 || !entries[0].Encrypted {
		t.Errorf("the catalog is %+v: %v", entries, err)
	}
	named := selection{Name: m.Name, SHA256: m.Plain.SHA256}
	if recovery, err := client.Select(ctx, named); err != nil || recovery.Backup != m.Name {
		t.Errorf("the recovery is %+v: %v", recovery, err)
	}
	download := func(s selection, want backupformat.Reason) {
		t.Helper()
		dir := t.TempDir()
		_, err := client.SaveSnapshot(ctx, s, dir, "", func(int) {})
		files, _ := os.ReadDir(dir)
		if (err == nil) != (want == "") || err != nil && job.ReasonOf(err) != want || (len(files) == 1) != (err == nil) {
			t.Errorf("%+v: got the files %v and %v, want %q", s, files, err, want)
		}
	}
	download(named, "")
	download(selection{Name: "other/demo/manual.u1"}, backupformat.NotTrusted)
	data, err := os.ReadFile(filepath.Join(volume, m.DataKey()))
	must(t, err)
	data[len(data)-1]++ // The Job finds this only after it has announced the snapshot.
	must(t, os.WriteFile(filepath.Join(volume, m.DataKey()), data, 0o600))
	download(named, backupformat.Damaged)
	if deleteJob(); <-exitCode != 0 {
		t.Error("the deleted Job has failed")
	}
}
