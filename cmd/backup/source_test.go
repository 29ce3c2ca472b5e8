package main

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/realetcd"
)

// mountSecret writes the keys of a Secret into a new directory.
func mountSecret(t *testing.T, data map[string]string) string {
	dir := t.TempDir()
	for key, value := range data {
		must(t, os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600))
	}
	return dir
}

// saveExternal returns the request that backs up an external etcd as prod/external.kube/NAME. endpoints is separated by commas.
func saveExternal(t *testing.T, volume string, name backupformat.Name, endpoints string, secret map[string]string) request {
	return request{
		Store: volumeStore(volume), Paths: backupformat.Paths{Source: mountSecret(t, secret)},
		Cluster: backupformat.Cluster{Namespace: "prod", Name: "external.kube"}, Selection: selection{Name: "prod/external.kube/" + name},
		Source: backupformat.Source{Endpoints: strings.Split(endpoints, ","), SecretName: "kube"}, Save: &backupformat.Save{Attempts: 1},
	}
}

// startTLSEtcd starts an etcd that requires client certificates, and returns the data of its Secret.
func startTLSEtcd(t *testing.T) (*realetcd.Member, map[string]string) {
	info, err := transport.SelfCert(zap.NewNop(), t.TempDir(), []string{"127.0.0.1:0"}, 1, x509.ExtKeyUsageClientAuth)
	must(t, err)
	m := realetcd.New(t, "node")
	m.ClientURL = strings.Replace(m.ClientURL, "http", "https", 1)
	m.TLS = transport.TLSInfo{CertFile: info.CertFile, KeyFile: info.KeyFile, TrustedCAFile: info.CertFile, ClientCertAuth: true}
	m.Start(t, t.TempDir(), "new", m.Name+"="+m.PeerURL)
	cert, err := os.ReadFile(info.CertFile)
	must(t, err)
	key, err := os.ReadFile(info.KeyFile)
	must(t, err)
	return m, map[string]string{"endpoints": m.ClientURL, "ca.crt": string(cert), "tls.crt": string(cert), "tls.key": string(key)}
}

// TestExternalEtcd verifies that each refusal names its cause and stores nothing, and that a backup writes nothing to etcd.
func TestExternalEtcd(t *testing.T) {
	plain, guarded := realetcd.StartCluster(t, "plain")[0], realetcd.StartCluster(t, "guarded")[0].ClientURL
	secure, certs := startTLSEtcd(t)
	admin, err := clientv3.New(clientv3.Config{Endpoints: []string{guarded}})
	must(t, err)
	realetcd.EnableAuthWithReader(t, admin, "reader", "/")
	must(t, admin.Close())
	type data = map[string]string
	login := func(user, password string) data {
		return data{"endpoints": guarded, "username": user, "password": password}
	}
	byName := func(url string) string { return strings.Replace(url, "127.0.0.1", "localhost", 1) }
	twice := plain.ClientURL + "," + byName(plain.ClientURL)
	certs["endpoints"] += "\n" + plain.ClientURL + " " + byName(secure.ClientURL)
	save := func(code int, endpoints string, secret data) backupformat.Result {
		return runRequest(t, code, saveExternal(t, t.TempDir(), "first", endpoints, secret))
	}
	if r := save(backupformat.ExitRefused, guarded, login("", "")); !slices.Equal(r.Advice, []string{advice.SetSourceUser.Name}) {
		t.Errorf("without a user, the result is %+v", r)
	}
	cure.Follow(t, advice.CorrectSourceSecret).Reached(explain(save(backupformat.ExitRefused, twice, data{"endpoints": plain.ClientURL}))).
		Cured(save(0, twice, data{"endpoints": twice}).Reason)
	cure.Follow(t, advice.ListVotersOfSource).Reached(explain(save(backupformat.ExitRefused, plain.ClientURL+","+secure.ClientURL, certs))).
		Cured(save(0, secure.ClientURL, certs).Reason)
	fromTerminal := data{}
	for key, value := range certs {
		fromTerminal[key] = strings.TrimSuffix(strings.ReplaceAll(value, "\n", "\r\n"), "\n")
	}
	for name, c := range map[string]struct {
		endpoints string
		secret    data
		reason    backupformat.Reason
		message   string
	}{
		"certificate":       {secure.ClientURL, certs, "", ""},
		"from a terminal":   {secure.ClientURL, fromTerminal, "", ""},
		"password":          {guarded, login("root", realetcd.Password+"\n"), "", ""},
		"one member, twice": {twice, data{"endpoints": twice}, "", ""},
		"not allowed":       {twice, certs, backupformat.SourceRefused, "does not list http://localhost"},
		"prefix of allowed": {plain.ClientURL, data{"endpoints": plain.ClientURL + "0"}, backupformat.SourceRefused, "does not list"},
		"unrelated Secret":  {guarded, data{"username": "root", "password": realetcd.Password}, backupformat.SourceRefused, "does not list"},
		"two clusters":      {plain.ClientURL + "," + secure.ClientURL, certs, backupformat.DifferentClusters, secure.ClientURL},
		"wrong password":    {guarded, login("root", "wrong"), backupformat.SourceRefused, "authentication failed"},
		"no user":           {guarded, login("", ""), backupformat.SourceRefused, "etcd rejects the user"},
		"not root":          {guarded, login("reader", realetcd.Password), backupformat.SourceRefused, "permission denied"},
		"wrong host":        {byName(secure.ClientURL), certs, backupformat.NoMember, "x509"},
		"no certificate":    {secure.ClientURL, data{"endpoints": secure.ClientURL, "ca.crt": certs["ca.crt"]}, backupformat.NoMember, "reject this client"},
	} {
		t.Run(name, func(t *testing.T) {
			code := 0
			if c.reason.IsPermanent() {
				code = backupformat.ExitRefused
			} else if c.reason != "" {
				code = 1
				t.Parallel() // It waits for a timeout.
			}
			volume, index := t.TempDir(), secure.Server.AppliedIndex()
			result := runRequest(t, code, saveExternal(t, volume, "first", c.endpoints, c.secret))
			if stored, _ := os.ReadDir(volume); result.Reason != c.reason || !strings.Contains(result.Message, c.message) || (len(stored) > 0) != (code == 0) {
				t.Fatalf("the result is %+v, and the store has %v", result, stored)
			}
			if code == 0 && result.Save.Manifest.ConfirmedBy != "" {
				t.Error("the member has confirmed its own keys")
			}
			if secure.Server.AppliedIndex() != index {
				t.Error("the backup has written to etcd")
			}
		})
	}
}

// TestExternalTwins verifies that a restore from a store does not choose between two etcd clusters with the same name.
func TestExternalTwins(t *testing.T) {
	volume := t.TempDir()
	read := readRequest(volumeStore(volume), selection{Namespace: "prod", Cluster: "external.kube"})
	var id string
	for _, name := range []string{"a", "b"} {
		url := realetcd.StartCluster(t, name)[0].ClientURL
		id = runRequest(t, 0, saveExternal(t, volume, backupformat.Name(name), url, map[string]string{"endpoints": url})).Save.Manifest.Cluster.ID
	}
	if result := runRequest(t, backupformat.ExitRefused, read); result.Reason != backupformat.CompetingTimelines {
		t.Errorf("the result is %+v", result)
	}
	read.Selection.Exclude = []string{id}
	if runRequest(t, 0, read).Fetch.Manifest.Name != "prod/external.kube/a" {
		t.Error("the excluded cluster was restored")
	}
}

// TestExternalIdleAndCompacted verifies that the manifest has the hash of the history in the snapshot, also if nothing
// was written since the last compaction. Otherwise every verification by a restore would fail.
func TestExternalIdleAndCompacted(t *testing.T) {
	url := realetcd.StartCluster(t, "idle")[0].ClientURL
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{url}})
	must(t, err)
	defer func() { _ = client.Close() }()
	put, err := client.Put(t.Context(), "key", "value")
	must(t, err)
	_, err = client.Compact(t.Context(), put.Header.Revision, clientv3.WithCompactPhysical())
	must(t, err)
	result := runRequest(t, 0, saveExternal(t, t.TempDir(), "first", url, map[string]string{"endpoints": url}))
	if hash := result.Save.Manifest.HashKV; hash.CompactRevision != put.Header.Revision {
		t.Errorf("the hash is %+v, and the history begins at %d", hash, put.Header.Revision)
	}
}
