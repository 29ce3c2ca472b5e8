//go:build powercuts

package member

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/promise"
)

const (
	// backupBinaryEnv names the program of the Jobs, cmd/backup.
	backupBinaryEnv = "MEMBER_TEST_BACKUP"
	backupName      = "test/demo/manual.u1"
)

// volumeStore runs the Jobs of one cluster, with a store on a disk whose power is cut.
type volumeStore struct {
	t      *testing.T
	source *pod
	disk   *loopDisk
}

// newRequest returns a request without an operation, with the certificates to reach p.
func (s volumeStore) newRequest(p *pod) backupformat.Request {
	dir, files := s.t.TempDir(), map[string][]byte{"control-ca.crt": p.cas.control.pem(), "client-ca.crt": p.cas.client.pem()}
	files["restore.crt"], files["restore.key"] = p.cas.control.issueCert(memberapi.RestoreCommonName)
	files["archive.crt"], files["archive.key"] = p.cas.control.issueCert(memberapi.ArchiveCommonName)
	files["client.crt"], files["client.key"] = p.cas.client.issueCert("root")
	for name, content := range files {
		must(s.t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	identity, location := s.source.authorization(), url.URL{Scheme: "file", Path: s.disk.dir}
	return backupformat.Request{
		Store: backupformat.StoreAccess{URL: location.String()}, Paths: backupformat.Paths{Control: dir, Source: dir},
		Cluster: backupformat.Cluster{Namespace: "test", Name: "demo", ID: identity.ClusterID.String()}, Timeline: identity.Timeline,
	}
}

func (s volumeStore) newSaveRequest() backupformat.Request {
	r := s.newRequest(s.source)
	r.Source.Endpoints, r.Selection.Name, r.Save = []string{s.source.config.ClientURL}, backupName, &backupformat.Save{}
	return r
}

func (s volumeStore) command(r backupformat.Request) []string {
	binary := os.Getenv(backupBinaryEnv)
	if binary == "" {
		s.t.Fatalf("%s is not set. Run make test-power-cuts", backupBinaryEnv)
	}
	return []string{binary, r.Encode()}
}

func (s volumeStore) startJob(r backupformat.Request) *process {
	s.t.Helper()
	command := s.command(r)
	job, err := tryLaunch(s.t, Command{Path: command[0], Args: command[1:]})
	must(s.t, err)
	return job
}

func (s volumeStore) save() {
	s.t.Helper()
	if job := s.startJob(s.newSaveRequest()); job.Wait() != nil {
		s.t.Fatalf("the backup has failed: %s", job.ErrOut)
	}
}

// restore returns a new cluster with the newest state in the store.
func (s volumeStore) restore() *pod {
	s.t.Helper()
	p := newCluster(s.t, 1)[0]
	p.awaitState(memberapi.StateWaiting)
	r := s.newRequest(p)
	r.Selection = backupformat.Selection{Namespace: "test", Cluster: "demo"}
	r.Send = &backupformat.Send{Volumes: map[string]string{p.host: p.report().Volume.ID}}
	if job := s.startJob(r); job.Wait() != nil {
		promise.Broken(s.t, "the store cannot be restored: %s", job.ErrOut)
		s.t.FailNow()
	}
	must(s.t, p.authorizeRestore("token", testSnapshot{sha256: p.report().Snapshot.SHA256}.restoreOptions(), p))
	p.awaitState(memberapi.StateRunning)
	confirmFormed(s.t, []*pod{p})
	return p
}

// prepareBackupCuts verifies that a backup restores if its Job has succeeded or its manifest exists. Otherwise a retry completes it.
func prepareBackupCuts(t *testing.T) cutFunc {
	source, keys := newFilledMember(t)
	return func(t *testing.T, cut killSpec) bool {
		s := volumeStore{t, source, cut.disk}
		cut.Command = s.command(s.newSaveRequest())
		interrupted := cut.awaitKill(t, cut.launchTracer(t)) != ""
		if _, err := os.Stat(filepath.Join(cut.disk.dir, backupformat.Name(backupName).ManifestKey())); interrupted && err != nil {
			s.save()
		}
		requireKeys(t, s.restore(), keys)
		return interrupted
	}
}

// prepareArchiveCuts cuts the power while the archiver stores its first segments. The store must have each revision that was
// reported as archived, and the next archiver must continue without a gap.
func prepareArchiveCuts(*testing.T) cutFunc {
	return func(t *testing.T, cut killSpec) bool {
		source, _ := newFilledMember(t)
		s, c := volumeStore{t, source, cut.disk}, source.etcd()
		written := putKey(t, c, "last of the base", "v")
		s.save()
		archivedKeys, last := getAllKeys(t, source), written+1
		step := stepFunc(func(context.Context) bool {
			if status := source.report().Archive; status == nil || status.Revision < written {
				return false
			}
			if archivedKeys = getAllKeys(t, source); written == last {
				return true
			}
			written = putKey(t, c, fmt.Sprint("after revision ", written), "v")
			return false
		})
		r := s.newRequest(source)
		r.Archive = &backupformat.Archive{ScheduleUID: "u1", Members: []string{source.host}, Interval: 100 * time.Millisecond}
		cut.Command = s.command(r)
		interrupted := step.runUntilCut(t, cut) != ""
		restored := getAllKeys(t, s.restore())
		for key := range archivedKeys {
			if restored[key] != archivedKeys[key] {
				promise.Broken(t, "the archived key %q is lost", key)
			}
		}
		last++
		s.startJob(r)
		step.complete(t)
		requireKeys(t, s.restore(), archivedKeys)
		return interrupted
	}
}
