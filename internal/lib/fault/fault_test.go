//go:build faults

package fault

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// setUpFault resets the write counts and configures a fault through the environment.
func setUpFault(t *testing.T, fault string) (logPath, markerPath string) {
	t.Helper()
	writeCounts.total, writeCounts.byKind = 0, nil
	dir := t.TempDir()
	logPath, markerPath = filepath.Join(dir, "log"), filepath.Join(dir, "once")
	t.Setenv("QUORATE_FAULT", fault)
	t.Setenv("QUORATE_FAULT_ONCE", markerPath)
	t.Setenv("QUORATE_WRITES", logPath)
	return logPath, markerPath
}

// startServer starts an HTTP server that counts requests and rejects the given number of initial ones.
func startServer(t *testing.T, rejections int) (url string, requestCount *int) {
	t.Helper()
	requestCount = new(int)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		*requestCount++
		if *requestCount <= rejections {
			w.WriteHeader(http.StatusConflict)
			return
		}
		w.WriteHeader(http.StatusCreated)
	}))
	t.Cleanup(s.Close)
	return s.URL, requestCount
}

func sendRequest(t *testing.T, method, url, body string) error {
	t.Helper()
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	resp, err := (&http.Client{Transport: Kubernetes(http.DefaultTransport)}).Do(req)
	if err == nil {
		_, _ = io.Copy(io.Discard, resp.Body)
		_ = resp.Body.Close()
	}
	return err
}

func readLog(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	return string(text)
}

const (
	podsPath          = "/api/v1/namespaces/a/pods"
	clusterStatusPath = "/apis/etcd.quorate.dev/v1alpha1/namespaces/a/etcdclusters/demo/status?fieldManager=quorate"
)

func TestWritesAreNamed(t *testing.T) {
	log, _ := setUpFault(t, "")
	url, _ := startServer(t, 0)
	for _, c := range [][3]string{
		{"GET", podsPath, ""},
		{"POST", podsPath, "{}"},
		{"POST", podsPath, "{}"},
		{"POST", podsPath + "/demo-0/eviction", "{}"},
		{"PATCH", clusterStatusPath, `{"status":{"record":{"intent":{"action":"AuthorizeLearner","number":3}}}}`},
		{"PATCH", clusterStatusPath, `{"status":{"record":{"intent":{"number":4}}}}`},
		{"POST", "/apis/coordination.k8s.io/v1/namespaces/a/leases", "{}"},
		{"PATCH", "/apis/events.k8s.io/v1/namespaces/a/events/b", "{}"},
		{"POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", "{}"},
	} {
		if err := sendRequest(t, c[0], url+c[1], c[2]); err != nil {
			t.Fatal(err)
		}
	}
	want := "1\tPOST pods#1\t201 Created\n" +
		"2\tPOST pods#2\t201 Created\n" +
		"3\tPOST pods/demo-0/eviction#1\t201 Created\n" +
		"4\tPATCH etcdclusters/demo/status AuthorizeLearner#1\t201 Created\n" +
		"5\tPATCH etcdclusters/demo/status quorate#1\t201 Created\n"
	if got := readLog(t, log); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestOneWriteFailsOnce(t *testing.T) {
	for _, c := range []struct {
		fault        string
		wantRequests int
		wantLog      string
	}{
		{"2:fail", 2, "2\tPOST pods#2\tnot sent"},
		{"POST pods#2:fail", 2, "2\tPOST pods#2\tnot sent"},
		{"POST pods#2:lose", 3, "2\tPOST pods#2\t201 Created, lost"},
	} {
		log, markerPath := setUpFault(t, c.fault)
		url, requestCount := startServer(t, 0)
		for n := 1; n <= 3; n++ {
			if err := sendRequest(t, "POST", url+podsPath, "{}"); (err != nil) != (n == 2) {
				t.Errorf("%s: write %d: %v", c.fault, n, err)
			}
		}
		if *requestCount != c.wantRequests || !strings.Contains(readLog(t, log), c.wantLog+"\n") {
			t.Errorf("%s: %d writes were sent, log\n%s", c.fault, *requestCount, readLog(t, log))
		}
		writeCounts.total, writeCounts.byKind = 0, nil // Simulate a restart of the process.
		for n := 1; n <= 3; n++ {
			if err := sendRequest(t, "POST", url+podsPath, "{}"); err != nil {
				t.Errorf("%s happened again, though there is %s: %v", c.fault, markerPath, err)
			}
		}
	}
}

// TestRefusalsAreNotLost verifies that a retried write keeps its name, and that only the response to the accepted
// attempt is dropped.
func TestRefusalsAreNotLost(t *testing.T) {
	log, _ := setUpFault(t, "POST pods#1:lose")
	url, _ := startServer(t, 2)
	for n := 1; n <= 4; n++ {
		if err := sendRequest(t, "POST", url+podsPath, "{}"); (err != nil) != (n == 3) {
			t.Errorf("write %d: %v", n, err)
		}
	}
	want := "1\tPOST pods#1\t409 Conflict\n2\tPOST pods#1\t409 Conflict\n3\tPOST pods#1\t201 Created, lost\n4\tPOST pods#2\t201 Created\n"
	if got := readLog(t, log); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

// TestDieMode verifies that the write is sent and logged before the process exits.
func TestDieMode(t *testing.T) {
	if url := os.Getenv("FAULT_TEST_URL"); url != "" {
		_ = sendRequest(t, "DELETE", url+podsPath+"/demo-0", "")
		return
	}
	log, _ := setUpFault(t, "DELETE pods/demo-0#1:die")
	url, requestCount := startServer(t, 0)
	child := exec.Command(os.Args[0], "-test.run=^TestDieMode$")
	child.Env = append(os.Environ(), "FAULT_TEST_URL="+url)
	err := child.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 137 {
		t.Errorf("the process ended with %v", err)
	}
	if got := readLog(t, log); *requestCount != 1 || got != "1\tDELETE pods/demo-0#1\t201 Created, died\n" {
		t.Errorf("%d writes were sent, log\n%s", *requestCount, got)
	}
}

func TestChangesOfEtcd(t *testing.T) {
	log, _ := setUpFault(t, "etcd MemberAdd#1:lose")
	sent := 0
	invoke := func(context.Context, string, any, any, *grpc.ClientConn, ...grpc.CallOption) error {
		sent++
		return nil
	}
	callEtcd := func(method string, req any) error {
		return intercept(t.Context(), method, req, nil, nil, invoke)
	}
	if err := callEtcd(etcdserverpb.Cluster_MemberAdd_FullMethodName, &etcdserverpb.MemberAddRequest{}); status.Code(err) != codes.Unavailable {
		t.Errorf("the lost reply is %v", err)
	}
	for method, req := range map[string]any{
		etcdserverpb.Cluster_MemberList_FullMethodName: &etcdserverpb.MemberListRequest{},
		etcdserverpb.Maintenance_Alarm_FullMethodName:  &etcdserverpb.AlarmRequest{},
	} {
		if err := callEtcd(method, req); err != nil {
			t.Errorf("%s: %v", method, err)
		}
	}
	if got := readLog(t, log); sent != 3 || got != "1\tetcd MemberAdd#1\tOK, lost\n" {
		t.Errorf("%d calls were sent, log\n%s", sent, got)
	}
}
