package snapshot

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	bolt "go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/realetcd"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startEtcd(t *testing.T) (*clientv3.Client, *realetcd.Member) {
	member := realetcd.StartCluster(t, "a")[0]
	etcd, err := clientv3.NewFromURL(member.ClientURL)
	must(t, err)
	t.Cleanup(func() { _ = etcd.Close() })
	return etcd, member
}

func writeRandomly(t *testing.T, etcd *clientv3.Client, seed uint64, count int) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range count {
		key := []string{"a", "a/", "\x00", "\xff"}[random.IntN(4)] + []string{"", "\x00", "1", "2", "3/x", "\xff"}[random.IntN(6)]
		ops := []clientv3.Op{clientv3.OpPut(key, strings.Repeat("v", 200*random.IntN(3)))}
		if random.IntN(3) == 0 {
			ops = []clientv3.Op{clientv3.OpPut("deleted", key), clientv3.OpDelete(key)}
		}
		_, err := etcd.Txn(t.Context()).Then(ops...).Commit()
		must(t, err)
	}
}

func openAndConnect(t *testing.T, path string) (*File, *keyspace.Client) {
	t.Helper()
	f, err := Open(t.Context(), path)
	must(t, err)
	t.Cleanup(f.Close)
	client, err := f.Connect(t.Context())
	must(t, err)
	t.Cleanup(client.Close)
	return f, client
}

// TestAnswersLikeEtcd verifies that a snapshot and the etcd that it comes from give the same answers at every revision.
func TestAnswersLikeEtcd(t *testing.T) {
	etcd, _ := startEtcd(t)
	writeRandomly(t, etcd, 1, 120)
	_, err := etcd.Compact(t.Context(), 40, clientv3.WithCompactPhysical())
	must(t, err)
	path, _ := realetcd.SaveSnapshot(t, etcd)
	f, _ := openAndConnect(t, path)
	for revision := range f.Revision + 2 {
		for _, req := range []*pb.RangeRequest{
			{Key: []byte("a")},
			{Key: []byte{0}, RangeEnd: []byte{0}},
			{Key: []byte("a/"), RangeEnd: []byte("a1"), Limit: 3, KeysOnly: true},
			{Key: []byte("a"), RangeEnd: []byte{0}, CountOnly: true},
		} {
			req.Revision = revision
			want, wantErr := pb.NewKVClient(etcd.ActiveConnection()).Range(t.Context(), req)
			got, err := (&service{File: f}).Range(t.Context(), req)
			if want != nil {
				want.Header = &pb.ResponseHeader{MemberId: memberID, Revision: want.Header.Revision}
			}
			if !errors.Is(err, wantErr) || !proto.Equal(got, want) {
				t.Fatalf("%v:\ngot  %v, %v\nwant %v, %v", req, got, err, want, wantErr)
			}
		}
	}
}

// TestOpenWithAuthentication verifies that a snapshot needs no password, and rejects writes.
func TestOpenWithAuthentication(t *testing.T) {
	etcd, member := startEtcd(t)
	_, err := etcd.Put(t.Context(), "key", "value")
	must(t, err)
	realetcd.EnableAuthWithReader(t, etcd, "reader", "other/")
	path := filepath.Join(member.Config().Dir, "member", "snap", "db")
	if _, err := Open(t.Context(), path); err == nil || !strings.Contains(err.Error(), "a running etcd") {
		t.Errorf("the database of a running member: %v", err)
	}
	member.Close()
	f, client := openAndConnect(t, path)
	kv, err := client.Get(t.Context(), "key", 0)
	must(t, err)
	if _, err := client.Delete(t.Context(), kv); err == nil || kv.Value != "value" || f.Verified {
		t.Errorf("read %+v, verified %v, deleted with error %v", kv, f.Verified, err)
	}
	if list, err := client.ListUsers(t.Context()); err != nil || !list.Enabled || len(list.Names) != 2 {
		t.Errorf("got the users %+v, %v", list, err)
	}
	if user, err := client.GetUser(t.Context(), "reader"); err != nil || len(user.Permissions) != 1 || user.Permissions[0].Key != "other/" {
		t.Errorf("got the user %+v, %v", user, err)
	}
	must(t, os.Truncate(path, 0))
	if _, err := client.Get(t.Context(), "key", 0); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Errorf("after the open file was truncated: %v", err)
	}
}

// TestCompare verifies that a comparison pairs all keys, and that a failed read never looks like missing keys.
func TestCompare(t *testing.T) {
	etcd, member := startEtcd(t)
	live, err := keyspace.Open(t.Context(), keyspace.Target{Endpoints: []string{member.ClientURL}})
	must(t, err)
	defer live.Close()
	for seed := range uint64(6) {
		want, got := map[string][2]int64{}, map[string][2]int64{}
		record := func(side int) {
			resp, err := etcd.Get(t.Context(), "", clientv3.WithPrefix())
			must(t, err)
			for _, kv := range resp.Kvs {
				pair := want[string(kv.Key)]
				pair[side] = kv.ModRevision
				want[string(kv.Key)] = pair
			}
		}
		path, _ := realetcd.SaveSnapshot(t, etcd)
		f, client := openAndConnect(t, path)
		record(0)
		writeRandomly(t, etcd, seed, 30)
		record(1)
		compare := func() error {
			_, err := keyspace.Compare(t.Context(), client, live, "", func(before, after keyspace.KeyValue) error {
				got[max(before.Key, after.Key)] = [2]int64{before.Modified, after.Modified}
				return nil
			})
			return err
		}
		if must(t, compare()); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("got  %#v\nwant %#v", got, want)
		}
		clear(got)
		if f.Close(); compare() == nil || len(got) > 0 {
			t.Fatalf("a closed snapshot was compared: %#v", got)
		}
	}
}

// TestFiles verifies which files open, that the others get their cause, and that none is changed or leaves a copy.
func TestFiles(t *testing.T) {
	etcd, _ := startEtcd(t)
	writeRandomly(t, etcd, 1, 100)
	path, valid := realetcd.SaveSnapshot(t, etcd)
	bare, page := valid[:len(valid)-sha256.Size], os.Getpagesize()
	compress := func(content []byte) []byte {
		var out bytes.Buffer
		w := gzip.NewWriter(&out)
		_, _ = w.Write(content)
		must(t, w.Close())
		return out.Bytes()
	}
	var encrypted bytes.Buffer
	key, err := age.GenerateX25519Identity()
	must(t, err)
	w, err := age.Encrypt(&encrypted, key.Recipient())
	must(t, err)
	_, _ = w.Write(valid)
	must(t, w.Close())
	other, err := bolt.Open(path+".other", 0o600, nil)
	must(t, err)
	must(t, other.Close())
	foreign, err := os.ReadFile(path + ".other")
	must(t, err)
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Open(canceled, path); err == nil {
		t.Error("Open ignores its context")
	}
	for name, c := range map[string]struct {
		content []byte
		want    string
	}{
		"plain":               {valid, "<nil>"},
		"gzip":                {compress(valid), "<nil>"},
		"no checksum":         {bare, "<nil>"},
		"empty":               {nil, "is empty"},
		"cut in the header":   {valid[:30], "was cut"},
		"cut after a page":    {bare[:len(bare)-page], "was cut"},
		"cut in the checksum": {valid[:len(valid)-1], "was cut"},
		"cut gzip":            {compress(valid)[:500], "cannot be unpacked"},
		"changed value":       {bytes.Replace(valid, []byte("vvv"), []byte("vwv"), 1), "SHA-256"},
		"overwritten pages":   {slices.Concat(bare[:2*page], bytes.Repeat([]byte{0xfe}, len(bare)-2*page)), "damaged"},
		"encrypted":           {encrypted.Bytes(), "encrypted with age. Decrypt it"},
		"manifest":            {[]byte(`{"name":"nightly"}`), "not an etcd snapshot"},
		"compressed text":     {compress([]byte("text")), "does not unpack to"},
		"other database":      {foreign, "another program"},
	} {
		must(t, os.WriteFile(path, c.content, 0o600))
		f, err := Open(t.Context(), path)
		if t.Log(name, err); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: want %q", name, c.want)
		}
		if left, _ := os.ReadDir(temp); len(left) > 0 {
			t.Errorf("%s leaves %v", name, left)
		}
		if err == nil {
			f.Close()
		}
		if after, _ := os.ReadFile(path); !bytes.Equal(after, c.content) {
			t.Errorf("%s was changed", name)
		}
	}
}
