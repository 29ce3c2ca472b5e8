package etcdclient

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	_ "google.golang.org/grpc/encoding/gzip" // the operator's packages bring it too

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/hostile"
)

// asked is what one call of the operator brought.
type asked struct {
	Call string
	Took time.Duration
	Err  string
	Peak int64 // of the process's memory until then, in KiB
}

// askEnv makes the test's binary a process of its own that asks one endpoint. The
// peak of its memory is what the answers cost.
const askEnv = "QUORATE_TEST_ASK"

func TestMain(m *testing.M) {
	if endpoint := os.Getenv(askEnv); endpoint != "" {
		ask(endpoint, []byte(os.Getenv(askEnv+"_ROOTS")))
		return
	}
	os.Exit(m.Run())
}

func ask(endpoint string, roots []byte) {
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(roots)
	target := Target{Endpoints: []string{endpoint}, TLS: &tls.Config{RootCAs: trusted}, ServerName: "example.com"}
	c, err := NewPool().Get("x", target, "1")
	if err != nil {
		panic(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	out := json.NewEncoder(os.Stdout)
	_ = out.Encode(asked{Call: "nothing", Peak: peak()})
	for _, call := range []struct {
		name string
		do   func() error
	}{
		{"MemberList", func() error { _, err := c.MemberList(ctx); return err }},
		{"WriteNoOp", func() error { return c.WriteNoOp(ctx) }},
		{"Promote", func() error { return c.Promote(ctx, 2) }},
		{"HashKVs", func() error {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			_, err := c.HashKVs(ctx, 1)
			return err
		}},
	} {
		began := time.Now()
		a := asked{Call: call.name}
		if err := call.do(); err != nil {
			a.Err = err.Error()
		}
		a.Took, a.Peak = time.Since(began), peak()
		_ = out.Encode(a)
	}
}

func peak() (kib int64) {
	file, err := os.Open("/proc/self/status")
	if err != nil {
		panic(err)
	}
	defer func() { _ = file.Close() }()
	for lines := bufio.NewScanner(file); lines.Scan(); {
		if _, err := fmt.Sscanf(lines.Text(), "VmHWM: %d kB", &kib); err == nil {
			return kib
		}
	}
	panic("the kernel does not tell the peak of memory")
}

// A member whose owner means harm costs the operator little memory and bounded time,
// leads it nowhere, and says little in an error.
func TestHostileEtcd(t *testing.T) {
	t.Parallel()
	certificate := httptest.NewTLSServer(nil)
	certificate.Close()
	pair := certificate.TLS.Certificates[0]
	other, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = other.Close() }()
	var misled atomic.Bool
	go func() {
		if c, err := other.Accept(); err == nil {
			misled.Store(true)
			_ = c.Close()
		}
	}()
	for _, lie := range hostile.Lies {
		for _, only := range []string{"", "Alarm"} { // "": to Status too, by which a change begins
			t.Run(strings.TrimSuffix(string(lie)+"/"+only, "/"), func(t *testing.T) {
				t.Parallel()
				l, err := net.Listen("tcp", "127.0.0.1:0")
				must(t, err)
				defer func() { _ = l.Close() }()
				go hostile.Serve(l, &tls.Config{Certificates: []tls.Certificate{pair}}, hostile.Etcd{Lie: lie, Only: only, Elsewhere: other.Addr().String()})
				judge(t, lie, only, askedOf(t, "https://"+l.Addr().String(), certificate.Certificate()))
			})
		}
	}
	t.Cleanup(func() {
		if misled.Load() {
			t.Error("the operator connected to an address that a member named")
		}
	})
}

func askedOf(t *testing.T, endpoint string, root *x509.Certificate) []asked {
	t.Helper()
	child := exec.CommandContext(t.Context(), os.Args[0])
	child.Env = append(os.Environ(), askEnv+"="+endpoint, askEnv+"_ROOTS="+pemOf(root))
	child.Stderr = os.Stderr
	out, err := child.Output()
	must(t, err)
	var all []asked
	for decoder := json.NewDecoder(strings.NewReader(string(out))); decoder.More(); {
		var a asked
		must(t, decoder.Decode(&a))
		all = append(all, a)
	}
	return all
}

func judge(t *testing.T, lie hostile.Lie, only string, all []asked) {
	t.Helper()
	if len(all) != 5 {
		t.Fatalf("the process that asks told only %v", all)
	}
	idle := all[0].Peak
	for _, a := range all[1:] {
		t.Logf("%-10s %5d ms %4d MiB %.100q", a.Call, a.Took.Milliseconds(), (a.Peak-idle)>>10, a.Err)
		if a.Peak-idle > 16<<10 {
			t.Errorf("%s: the answer took %d MiB", a.Call, (a.Peak-idle)>>10)
		}
		if a.Took > 3*bounds.ChangeEtcd { // a busy machine; without a bound it were 20 s
			t.Errorf("%s took %s", a.Call, a.Took)
		}
		if len(a.Err) > bounds.MaxText+100 || !utf8.ValidString(a.Err) || strings.ContainsAny(a.Err, "\x1b\r\n\u202e") {
			t.Errorf("%s: an error says what it should not: %q", a.Call, a.Err)
		}
		if a.Err == "" && lie != hostile.Elsewhere && (only == "" || a.Call == "WriteNoOp") {
			t.Errorf("%s: the lie was believed", a.Call)
		}
	}
}

// The longest member list that can be honest is within all bounds.
func TestLongestHonestMemberList(t *testing.T) {
	t.Parallel()
	list := MemberList{ClusterID: 1}
	url := "https://" + strings.Repeat("a", 54) + "." + strings.Repeat("b", 61) + "." + strings.Repeat("n", 63) + ".svc:2379"
	for i := range 9 {
		list.Members = append(list.Members, etcd.Member{ID: etcd.MemberID(i), Name: etcd.MemberName(strings.Repeat("a", 54)), PeerURLs: []string{url}, ClientURLs: []string{url}})
	}
	encoded, err := json.Marshal(list)
	must(t, err)
	var back MemberList
	must(t, bounds.Decode(strings.NewReader(string(encoded)), &back))
	if again, _ := json.Marshal(back); string(again) != string(encoded) || 8*len(encoded) > bounds.MaxAnswer {
		t.Errorf("of %d bytes there remained: %s", len(encoded), again)
	}
}

func pemOf(c *x509.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
