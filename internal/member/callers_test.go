package member

import (
	"bytes"
	"crypto/tls"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

func TestOnlyTheOperatorIsServed(t *testing.T) {
	t.Parallel()
	cas := newClusterCAs(t)
	p := newPod(t, cas, "demo-0")
	p.start()
	for name, config := range map[string]*tls.Config{
		"another name under the control CA": cas.control.clientTLS("somebody"),
		"the right name under another CA":   trustControlCA(cas.client.clientTLS(memberapi.OperatorCommonName), cas),
		"no certificate":                    trustControlCA(&tls.Config{MinVersion: tls.VersionTLS12}, cas),
		"TLS 1.2":                           operatorWithTLS12(cas),
	} {
		c := memberclient.New(p.host, p.host, config, 5*time.Second)
		defer c.Close()
		if r, err := c.Report(t.Context()); err == nil {
			t.Errorf("%s was served: %+v", name, r)
		}
	}
	plaintext := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := plaintext.Get("http://" + p.host + ":2382" + memberapi.PathReport)
	if err == nil {
		_ = resp.Body.Close()
		if resp.StatusCode == http.StatusOK {
			t.Error("plaintext was served")
		}
	}
	p.report() // the operator is still served
}

func trustControlCA(c *tls.Config, cas clusterCAs) *tls.Config {
	c.RootCAs = cas.operatorTLS().RootCAs
	return c
}

func operatorWithTLS12(cas clusterCAs) *tls.Config {
	c := cas.operatorTLS()
	c.MaxVersion = tls.VersionTLS12
	return c
}

// TestControlCertificatesAreReadAtEachHandshake verifies that a new certificate and a new CA take effect at the next
// handshake.
func TestControlCertificatesAreReadAtEachHandshake(t *testing.T) {
	t.Parallel()
	old, renewed := newClusterCAs(t), newClusterCAs(t)
	p := newPod(t, old, "demo-0")
	p.start()
	p.report()
	renewedDir := renewed.writeSecret(t, p.host)
	for _, name := range []string{"control.crt", "control.key", "control-ca.crt"} {
		content, err := os.ReadFile(filepath.Join(renewedDir, name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(p.config.TLSDir, name), content, 0o600))
	}
	c := memberclient.New(p.host, p.host, old.operatorTLS(), 5*time.Second)
	defer c.Close()
	if _, err := c.Report(t.Context()); err == nil {
		t.Error("the old CA is still trusted")
	}
	p.cas = renewed
	p.report()
}

func TestMalformedRequestsAreRefusedAsSuch(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: p.cas.operatorTLS()}}
	defer client.CloseIdleConnections()
	for path, want := range map[string]int{
		memberapi.PathAuthorize: http.StatusBadRequest, memberapi.PathFormed: http.StatusBadRequest,
		memberapi.PathDiscard: http.StatusBadRequest, memberapi.PathJoin: http.StatusBadRequest,
		"/v1/other": http.StatusNotFound,
	} {
		resp, err := client.Post("https://"+p.host+":2382"+path, "application/json", bytes.NewBufferString("{"))
		must(t, err)
		_ = resp.Body.Close()
		if resp.StatusCode != want {
			t.Errorf("%s: got %d, want %d", path, resp.StatusCode, want)
		}
	}
}

// TestEtcdPortsNeedCertificates verifies that the client and peer ports reject callers without a certificate of the
// right CA.
func TestEtcdPortsNeedCertificates(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKey(t, p.etcd(), "k", "v")
	for _, u := range []string{p.config.ClientURL + "/health", p.config.PeerURL + "/members"} {
		for _, config := range []*tls.Config{{InsecureSkipVerify: true}, p.cas.control.clientTLS("root")} {
			config.InsecureSkipVerify = true // the server, not the client, must reject the connection
			client := &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: 5 * time.Second}
			resp, err := client.Get(u)
			client.CloseIdleConnections()
			if err == nil {
				_ = resp.Body.Close()
				t.Errorf("%s answered %s", u, resp.Status)
			}
		}
	}
}

func TestBadConfigIsReportedAndNotStarted(t *testing.T) {
	t.Parallel()
	for option, wantMessage := range map[string]string{
		"no-such-setting=1":             `no setting "no-such-setting"`,
		"quota-backend-bytes=much":      "quota-backend-bytes",
		"election-timeout=100":          "election-timeout",
		"data-dir=/elsewhere":           "set by Quorate",
		"auto-compaction-retention=now": "auto-compaction-retention",
		"log-level=loud":                "log-level",
	} {
		t.Run(option, func(t *testing.T) {
			t.Parallel()
			p := newCluster(t, 1, withSettings(option))[0]
			p.awaitState(memberapi.StateRefused)
			r := p.report()
			if r.Reason != memberapi.ReasonBadConfig || !strings.Contains(r.Message, wantMessage) {
				t.Errorf("got %+v", r)
			}
			requireRefusal(t, p.authorize("one", p), wantMessage)
			if _, body := p.probe("/readyz"); !strings.Contains(body, wantMessage) {
				t.Errorf("readyz says %q", body)
			}
		})
	}
}
