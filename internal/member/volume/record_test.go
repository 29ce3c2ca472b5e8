package volume

import (
	"errors"
	"os"
	"testing"

	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestVolumeRecordIsChecked verifies that an authorization needs both IDs, and needs a token unless it is for a
// learner of a formed cluster.
func TestVolumeRecordIsChecked(t *testing.T) {
	t.Parallel()
	const id = "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11"
	for name, c := range map[string]struct {
		record Record
		valid  bool
	}{
		"new":                           {Record{ID: id}, true},
		"no ID":                         {Record{}, false},
		"bootstrap":                     {Record{ID: id, Authorization: bootstrapAuthorization(false)}, true},
		"formed":                        {Record{ID: id, Authorization: bootstrapAuthorization(true), HadData: true}, true},
		"bootstrap without a token":     {Record{ID: id, Authorization: &memberapi.Authorization{ClusterID: 1, MemberID: 2, Timeline: line}}, false},
		"learner":                       {Record{ID: id, Authorization: &memberapi.Authorization{ClusterID: 1, MemberID: 2, Formed: true, Timeline: line}}, true},
		"no timeline":                   {Record{ID: id, Authorization: &memberapi.Authorization{ClusterID: 1, MemberID: 2, Formed: true}}, false},
		"learner of no cluster":         {Record{ID: id, Authorization: &memberapi.Authorization{MemberID: 2, Formed: true}}, false},
		"learner without an ID":         {Record{ID: id, Authorization: &memberapi.Authorization{ClusterID: 1, Formed: true, Timeline: line}}, false},
		"bootstrap without a member ID": {Record{ID: id, Authorization: &memberapi.Authorization{Token: "t", ClusterID: 1, Timeline: line}}, false},
	} {
		l := Layout(t.TempDir())
		must(t, c.record.Write(l))
		_, err := ReadRecord(l)
		if (err == nil) != c.valid || (err != nil && !errors.Is(err, errDamagedRecord)) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// TestFilesKeepTheirFormat pins the format of the agent's files, because volumes outlive the release that wrote them.
// If it fails because a field has changed, restore the field, or follow the rules beside Format.
func TestFilesKeepTheirFormat(t *testing.T) {
	t.Parallel()
	const written = `{
  "format": 4,
  "id": "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11",
  "owner": "demo-0.demo-peers.ns.svc:2380",
  "emptyStarts": 2,
  "firstSeenEmpty": {
    "boot": "b1",
    "seconds": 100,
    "clock": 1800000000
  },
  "authorization": {
    "token": "t",
    "clusterID": "c1",
    "memberID": "a1",
    "members": [
      {
        "name": "demo-0",
        "peerURL": "https://demo-0.demo-peers.ns.svc:2380"
      }
    ],
    "formed": true,
    "gate": {
      "operator": "root"
    },
    "restored": {
      "sha256": "ab"
    },
    "timeline": {
      "id": "c1",
      "lineage": "b1",
      "ancestors": [
        "b1"
      ],
      "recoveries": 1,
      "replaced": [
        "b2"
      ],
      "forkRevision": 5,
      "firstRevision": 100,
      "request": {
        "kind": "EtcdRestore",
        "name": "first",
        "uid": "g1"
      }
    }
  },
  "hadData": true,
  "suspectedLoss": {
    "reason": "DataLost",
    "startID": "s1"
  },
  "removed": true,
  "halted": "g2",
  "survivor": {
    "grant": "g2",
    "log": {
      "term": 3,
      "index": 4
    },
    "origin": {
      "minRevision": 200,
      "request": {
        "kind": "EtcdRestore",
        "name": "second",
        "uid": "g2"
      }
    },
    "gate": {
      "operator": "root"
    }
  },
  "survived": "g1"
}
`
	l := Layout(t.TempDir())
	must(t, os.WriteFile(l.RecordFile(), []byte(written), 0o600))
	record, err := ReadRecord(l)
	must(t, err)
	must(t, record.Write(l))
	if rewritten, err := os.ReadFile(l.RecordFile()); err != nil || string(rewritten) != written {
		t.Errorf("%v: %s", err, rewritten)
	}
	must(t, os.WriteFile(l.CrashesFile(), []byte(`{"failedStarts":2,"lastError":"no space","at":"2026-12-22T00:00:00Z"}`), 0o600))
	if crashes, lastError := readCrashes(l); crashes != 2 || lastError != "no space" {
		t.Errorf("%d crashes, the last for %q", crashes, lastError)
	}
}

// line is the timeline of cluster 1.
var line = timeline.Origin{}.Begin(1, 0)

func bootstrapAuthorization(formed bool) *memberapi.Authorization {
	return &memberapi.Authorization{Token: "t", ClusterID: 1, MemberID: 2, Formed: formed, Timeline: line}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
