//go:build stores

package main

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/storeserver"
)

// TestColdBackup verifies that only an object that a recovery needs stops it. The reverse proxy stands in for Glacier, which the
// real servers lack: an object is listed and has metadata, but cannot be read.
func TestColdBackup(t *testing.T) {
	cert, err := storeserver.NewCertificate("127.0.0.1")
	must(t, err)
	server := storeserver.StartVersityGW(t, cert, storeserver.ClientConfig{Bucket: "bucket", AccessKeyID: "TESTACCESS", SecretAccessKey: "test-secret"})
	var cold atomic.Value
	cold.Store("nothing")
	s := newDialectStore(t, server, dialect{http.StatusForbidden, "InvalidObjectState", func(r *http.Request) bool {
		return r.Method == http.MethodGet && strings.Contains(r.URL.Path, cold.Load().(string))
	}}, nil)
	save, older := saveRequest(startEtcd(t, 0)), backupformat.Name(backupSeries+"202611010300."+backupUID)
	save.Selection.Name = older
	storedAt := s.run(0, save).Save.Manifest.CreatedAt
	time.Sleep(time.Until(storedAt.Add(2 * time.Second))) // The store's times are whole seconds, and a tie counts as newer.
	save.Selection.Name = backupName
	s.run(0, save)
	newest := selection{Namespace: "prod", Cluster: "demo"}

	cold.Store(string(older))
	if got := s.read(0, newest).Fetch.Manifest; got == nil || got.Name != backupName {
		t.Errorf("the recovery has read %+v", got)
	}
	check := &backupformat.Check{Series: backupSeries, Expected: []backupformat.Name{older, backupName}, CleanOlderThan: time.Nanosecond}
	if r := s.run(0, request{Selection: newest, Check: check}).Check; r.Recovery == nil || r.Recovery.Problem != "" || len(r.Missing)+r.Cleaned > 0 {
		t.Errorf("the check returned %+v", r)
	}

	for _, needed := range []string{backupName + ".json", backupName + ".db"} {
		cold.Store(needed)
		refused := s.read(backupformat.ExitRefused, newest)
		assertResult(t, refused, backupformat.ColdStorage, needed, "storage class GLACIER", "The newest backup that works")
		cold.Store("nothing")
		cure.Follow(t, advice.RehydrateObject).Reached(explain(refused)).Cured(s.read(0, newest).Reason)
	}

	cold.Store("/prod/demo/")
	s.read(backupformat.ExitRefused, newest)
	s.deleteBackup(0)
	s.run(0, deleteRequest(backupformat.StoreAccess{}, older))
	s.assertEmpty()
}
