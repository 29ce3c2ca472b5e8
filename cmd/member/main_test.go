package main

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/memberapi"
)

func TestParse(t *testing.T) {
	c, err := parseRunFlags([]string{
		"--name=demo-0", "--namespace=ns", "--cluster=demo", "--peers-service=demo-peers", "--client-service=demo-client",
		"--data=/data", "--tls=/tls", "--plaintext=Anonymous", "--drain=5s",
		"--etcd=snapshot-count=10000", "--etcd=feature-gates=A=true,B=false",
	}, io.Discard)
	must(t, err)
	if c.Name != "demo-0" || c.Namespace != "ns" || c.Cluster != "demo" || c.PeersService != "demo-peers" ||
		c.ClientService != "demo-client" || c.Dir != "/data" || c.TLSDir != "/tls" || c.Plaintext != "Anonymous" || c.DrainDelay != 5*time.Second {
		t.Errorf("got %+v", c)
	}
	if want := []string{"snapshot-count=10000", "feature-gates=A=true,B=false"}; !slices.Equal(c.Options, want) {
		t.Errorf("options %q, want %q", c.Options, want)
	}
}

func TestParseIsSecureByDefault(t *testing.T) {
	c, err := parseRunFlags([]string{"--name=demo-0"}, io.Discard)
	must(t, err)
	if c.Plaintext != "" || c.DrainDelay != 2*time.Second || c.Dir != "/var/lib/etcd" || c.TLSDir != "/etc/quorate/tls" {
		t.Errorf("got %+v", c)
	}
}

func TestParseRefuses(t *testing.T) {
	for _, args := range [][]string{{"--plaintext=maybe"}, {"--unknown"}, {"extra"}, {"--drain=long"}} {
		if _, err := parseRunFlags(args, io.Discard); err == nil {
			t.Errorf("%q was accepted", args)
		}
	}
}

func TestParseUpstreamReads(t *testing.T) {
	for value, want := range map[string]filter.Reads{"": filter.ReadsByMember, "true": filter.ReadsByEtcd} {
		t.Setenv(memberapi.UpstreamReadsEnv, value)
		if config, err := parseRunFlags(nil, io.Discard); err != nil || config.Reads != want {
			t.Errorf("with the value %q, the reads are %v, %v", value, config.Reads, err)
		}
	}
}
