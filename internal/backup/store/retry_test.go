package store

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/storeserver/bucket"
	"github.com/quorate/quorate/test/storeserver/network"
)

// openDistant returns a patient store with the object "a", and the network in front of it.
func openDistant(t *testing.T) (*Store, *network.Server) {
	t.Helper()
	dir, secretDir := t.TempDir(), t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "a"), []byte("text"), 0o600))
	front, err := storeserver.ServeDistant(dir, secretDir)
	must(t, err)
	t.Cleanup(front.Close)

	s, err := Open(t.Context(), Options{URL: storeserver.DistantURL, Credentials: secretDir, Patience: time.Minute})
	must(t, err)
	return s, front
}

// openS3With returns a store whose requests go to intercept, which may pass them on to a bucket.
func openS3With(t *testing.T, intercept func(w http.ResponseWriter, r *http.Request, next http.Handler)) *Store {
	t.Helper()
	files, err := bucket.Open(t.TempDir())
	must(t, err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { intercept(w, r, files) }))
	t.Cleanup(server.Close)
	return storeFixture{options: Options{URL: "s3://bucket", Endpoint: server.URL, Credentials: newSecretDir(t, s3SecretFiles(""))}}.openStore(t)
}

func answerWithError(w http.ResponseWriter, r *http.Request, status int, code string) {
	_, _ = io.Copy(io.Discard, r.Body)
	http.Error(w, "<Error><Code>"+code+"</Code></Error>", status)
}

func awaitTrouble(t *testing.T, s *Store, want string) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !strings.Contains(s.Trouble(), want); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the trouble is %q, want %q", s.Trouble(), want)
		}
	}
}

// TestRetryAfter verifies that the cause is known during the pause that the store has asked for.
func TestRetryAfter(t *testing.T) {
	t.Parallel()
	s, front := openDistant(t)
	front.SetFaults(network.Faults{ThrottledShare: 1, RetryAfter: "2"})

	var reader errgroup.Group
	start := time.Now()
	reader.Go(func() error { return s.Check(t.Context()) })
	awaitTrouble(t, s, `the store is throttling (HTTP 503 SlowDown, "Please reduce`)
	front.SetFaults(network.Faults{})

	must(t, reader.Wait())
	if elapsed, counts := time.Since(start), front.TakeCounts(); elapsed < 2*time.Second || counts.Throttled != 1 {
		t.Errorf("after %s, the server has seen %+v", elapsed, counts)
	}
}

func TestSlowStoreIsReported(t *testing.T) {
	t.Parallel()
	s := openS3With(t, func(_ http.ResponseWriter, r *http.Request, _ http.Handler) { <-r.Context().Done() })

	var reader errgroup.Group
	ctx, cancel := context.WithCancel(t.Context())
	reader.Go(func() error { return s.Check(ctx) })
	awaitTrouble(t, s, "the store is slow, and has not answered for")
	if cancel(); reader.Wait() == nil {
		t.Error("a store that hangs has passed its check")
	}
}

// TestThrottlingLowersParallelism uses a store that takes only eight requests at a time. Without a limiter, nine in ten would be throttled.
func TestThrottlingLowersParallelism(t *testing.T) {
	t.Parallel()
	s, front := openDistant(t)
	front.SetFaults(network.Faults{Latency: 10 * time.Millisecond, Capacity: 8})

	const reads = 8 * MaxParallelRequests
	var readers errgroup.Group
	for range reads {
		readers.Go(func() error {
			_, err := s.GetBytes(t.Context(), "a", 4)
			return err
		})
	}
	must(t, readers.Wait())
	if counts := front.TakeCounts(); counts.Throttled > reads {
		t.Errorf("%d reads have caused %+v", reads, counts)
	}
}

// TestPatienceFollowsProgress verifies that one request may fail for longer than the patience while others succeed.
func TestPatienceFollowsProgress(t *testing.T) {
	t.Parallel()
	const patience = time.Second
	start := time.Now()
	s := openS3With(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPut && time.Since(start) < 3*patience {
			answerWithError(w, r, http.StatusInternalServerError, "InternalError")
			return
		}
		next.ServeHTTP(w, r)
	})
	s.policy.patience = patience

	written := make(chan error, 1)
	go func() { written <- s.PutBytes(t.Context(), "a", true, []byte("text")) }()
	for len(written) == 0 {
		must(t, s.Check(t.Context()))
	}
	must(t, <-written)
}

func TestStoreThatNeverAnswers(t *testing.T) {
	t.Parallel()
	hanging := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	t.Cleanup(hanging.Close)

	for endpoint, want := range map[string]Reason{"http://" + freeport.Address(t): Unreachable, hanging.URL: Interrupted} {
		t.Run(string(want), func(t *testing.T) {
			t.Parallel()
			fixture := storeFixture{options: Options{URL: "s3://b", Endpoint: endpoint, Credentials: newSecretDir(t, s3SecretFiles("")), Patience: time.Hour}}
			start := time.Now()
			fixture.assertError(t, fixture.openStore(t).Check(t.Context()), want)
			if elapsed := time.Since(start); elapsed < firstAnswerTimeout*9/10 || elapsed > 2*firstAnswerTimeout {
				t.Errorf("gave up after %s", elapsed)
			}
		})
	}
}

func TestPermanentErrorIsNotRepeated(t *testing.T) {
	t.Parallel()
	for code, status := range map[string]int{"InvalidAccessKeyId": 403, "NoSuchBucket": 404, "XMinioStorageFull": 503, "NoSuchUpload": 404} {
		var requests atomic.Int64
		s := openS3With(t, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
			requests.Add(1)
			answerWithError(w, r, status, code)
		})
		if err := s.Check(t.Context()); err == nil || requests.Load() != 1 {
			t.Errorf("%s after %d requests: %v", code, requests.Load(), err)
		}
	}
}

// TestRepeatedWriteKeepsItsCondition loses the answer to a write, and lets another writer come before the repetition.
func TestRepeatedWriteKeepsItsCondition(t *testing.T) {
	t.Parallel()
	var isLost atomic.Bool
	s := openS3With(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPut && isLost.CompareAndSwap(false, true) {
			next.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPut, r.URL.String(), strings.NewReader("another backup")))
			panic(http.ErrAbortHandler)
		}
		next.ServeHTTP(w, r)
	})
	s.policy.patience = time.Minute

	storeFixture{}.assertError(t, s.PutBytes(t.Context(), "a", true, []byte("text")), Exists)
	if got := mustGet(t, s, "a"); string(got) != "another backup" {
		t.Errorf("the store has %q", got)
	}
}

// TestLateErrorIsRepeated answers the end of an upload with status 200 and an error, as S3 may.
func TestLateErrorIsRepeated(t *testing.T) {
	t.Parallel()
	var hasFailed atomic.Bool
	s := openS3With(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPost && r.URL.Query().Has("uploadId") && hasFailed.CompareAndSwap(false, true) {
			answerWithError(w, r, http.StatusOK, "InternalError")
			return
		}
		next.ServeHTTP(w, r)
	})
	s.policy.patience = time.Minute

	must(t, s.PutBytes(t.Context(), "a", true, make([]byte, 3*partSize)))
	if got := mustGet(t, s, "a"); len(got) != 3*partSize || !hasFailed.Load() {
		t.Errorf("the store has %d bytes", len(got))
	}
}
