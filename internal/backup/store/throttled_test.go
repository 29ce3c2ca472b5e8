//go:build stores

package store

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/storeserver/network"
	"github.com/quorate/quorate/test/tier"
)

// TestThrottledStore is the one test of retries that each provider's SDK must pass, against a real server behind a faulty network.
func TestThrottledStore(t *testing.T) {
	tier.Declare(t, 10*tier.Seconds, tier.MainPath)
	for provider, start := range map[string]func(*testing.T, *storeserver.Certificate, string) storeFixture{
		"s3": func(t *testing.T, cert *storeserver.Certificate, _ string) storeFixture {
			return startVersityGW(t, newS3Root(t), "", cert, "--keep-alive")
		},
		"gs": startGoogle,
		"azblob": func(t *testing.T, cert *storeserver.Certificate, _ string) storeFixture {
			fixture, _ := startAzure(t, cert)
			return fixture
		},
	} {
		t.Run(provider, func(t *testing.T) {
			fixture, front := startBehindNetwork(t, start)
			for name, faults := range map[string]network.Faults{
				"5% throttled": {ThrottledShare: 0.05}, "30% throttled": {ThrottledShare: 0.3}, "30% reset": {ResetShare: 0.3},
			} {
				t.Run(name, func(t *testing.T) {
					front.SetFaults(faults)
					useEveryRequest(t, fixture.openStore(t))
					if counts := front.TakeCounts(); counts.Throttled+counts.Resets == 0 {
						t.Errorf("no request has failed: %+v", counts)
					}
				})
			}
			t.Run("each request of an upload", func(t *testing.T) { testUploadKeepsItsParts(t, fixture, front) })
			t.Run("no progress", func(t *testing.T) { testGivesUp(t, fixture, front) })
			t.Run("one request", func(t *testing.T) { testOneRequest(t, fixture, front) })
		})
	}
}

// startBehindNetwork starts a server, and returns a fixture that reaches it through the network.
func startBehindNetwork(t *testing.T, start func(*testing.T, *storeserver.Certificate, string) storeFixture) (storeFixture, *network.Server) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	cert := newCertificate(t)
	fixture := start(t, cert, "https://"+listener.Addr().String())

	target, err := url.Parse(fixture.options.Endpoint)
	must(t, err)
	front, err := network.Serve(listener, cert.Cert, cert.Key, &httputil.ReverseProxy{
		Transport: newTrustingClient(t, cert).Transport, ErrorLog: log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) { r.Out.URL.Scheme, r.Out.URL.Host = target.Scheme, target.Host }, // Host is signed.
	})
	must(t, err)
	t.Cleanup(front.Close)

	fixture.options.Endpoint, fixture.options.Patience = front.URL+target.Path, time.Minute
	return fixture, front
}

func useEveryRequest(t *testing.T, s *Store) {
	const objects = 40
	var clients errgroup.Group
	for i := range objects {
		clients.Go(func() error { return useObject(t, s, fmt.Sprint("small/", i), randomBytes(int64(i), 2000)) })
	}
	clients.Go(func() error { return useObject(t, s, "large", randomBytes(1, 2*partSize+5)) })
	must(t, clients.Wait())

	for range 10 {
		if keys := listKeys(t, s, "small/"); len(keys) != objects {
			t.Fatalf("%d objects are listed", len(keys))
		}
	}
	for i := range objects {
		clients.Go(func() error { return s.Delete(t.Context(), fmt.Sprint("small/", i)) })
	}
	must(t, clients.Wait())
	if keys := listKeys(t, s, ""); len(keys) != 1 {
		t.Errorf("%v are left", keys)
	}
}

func useObject(t *testing.T, s *Store, key string, content []byte) error {
	if err := s.PutBytes(t.Context(), key, true, content); err != nil {
		return err
	}
	if _, err := s.Stat(t.Context(), key); err != nil {
		return err
	}
	got, err := s.GetBytes(t.Context(), key, int64(len(content)))
	if err == nil && !bytes.Equal(got, content) {
		return fmt.Errorf("%s has changed", key)
	}
	return err
}

// testUploadKeepsItsParts verifies that a failed part is repeated alone.
func testUploadKeepsItsParts(t *testing.T, fixture storeFixture, front *network.Server) {
	s, content := fixture.openStore(t), randomBytes(1, 3*partSize+5)
	countWrites := func(key string, faults network.Faults) (succeeded, throttled int) {
		front.SetFaults(faults)
		front.TakeCounts()
		must(t, s.PutBytes(t.Context(), key, true, content))
		counts := front.TakeCounts()
		return counts.Requests["PUT"] + counts.Requests["POST"] - counts.Throttled, counts.Throttled
	}

	want, _ := countWrites("calm", network.Faults{})
	if got, throttled := countWrites("throttled", network.Faults{ThrottledShare: 0.8}); got != want || throttled == 0 {
		t.Errorf("%d requests have succeeded beside %d throttled ones, and %d without throttling", got, throttled, want)
	}
	if front.SetFaults(network.Faults{}); !bytes.Equal(mustGet(t, s, "throttled"), content) {
		t.Error("another object comes back")
	}
}

// testGivesUp verifies that no SDK goes on by itself, and that the error has the cause.
func testGivesUp(t *testing.T, fixture storeFixture, front *network.Server) {
	s := fixture.openStore(t, func(o *Options) { o.Patience = defaultPatience })
	front.SetFaults(network.Faults{})
	mustPut(t, s, "byte", []byte("x"))

	front.SetFaults(network.Faults{ResetShare: 1})
	_, err := s.GetBytes(t.Context(), "byte", 1)
	fixture.assertError(t, err, Interrupted)

	front.SetFaults(network.Faults{ThrottledShare: 1})
	for call, err := range callAllOperations(t.Context(), s) {
		if fixture.assertError(t, err, Interrupted); !strings.Contains(fmt.Sprint(err), "HTTP 503") {
			t.Errorf("%s: %v", call, err)
		}
	}
}

func testOneRequest(t *testing.T, fixture storeFixture, front *network.Server) {
	s := fixture.openStore(t)
	front.SetFaults(network.Faults{})
	mustPut(t, s, "object", []byte("text"))
	must(t, s.Check(t.Context()))
	front.TakeCounts()

	mustGet(t, s, "object")
	_, err := s.GetBytes(t.Context(), "absent", 1)
	fixture.assertError(t, err, NotFound)
	if counts := front.TakeCounts(); len(counts.Requests) != 1 || counts.Requests["GET"] != 2 || counts.Connections > 0 {
		t.Errorf("two reads have caused %+v", counts)
	}
}
