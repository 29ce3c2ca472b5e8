package main

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"
)

// TestControlPlane verifies that the control-plane mode prints its link, and reports missing certificates through the API.
func TestControlPlane(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	reader, stdout := io.Pipe()
	exitCode := make(chan int, 1)
	go func() {
		exitCode <- run(ctx, []string{"control-plane", "--node=127.0.0.1", "--port=0", "--ca=/none", "--cert=/none", "--key=/none"}, stdout, io.Discard)
		_ = stdout.Close()
	}()
	link, err := bufio.NewReader(reader).ReadString('\n')
	if err != nil {
		t.Fatalf("read the link: got %q, %v", link, err)
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	browser := &http.Client{Jar: jar}
	base, _, _ := strings.Cut(link, "/?")
	for _, tc := range []struct {
		url      string
		status   int
		wantBody string
	}{
		{strings.TrimSpace(link), 200, "Opening the explorer"},
		{base + "/api/v1/targets", 200, `"start":"/registry/",` +
			`"readOnly":"The control plane's etcd is read-only here. Change its objects with kubectl.",` +
			`"protectedPrefixes":["/registry/","/kubernetes.io/","/openshift.io/"],"reveals":false`},
		{base + "/api/v1/targets/control-plane/level", 503, "certificates"},
	} {
		resp, err := browser.Get(tc.url)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if err != nil || resp.StatusCode != tc.status || !strings.Contains(string(text), tc.wantBody) {
			t.Errorf("%s: %d %s, %v", tc.url, resp.StatusCode, text, err)
		}
	}
	cancel()
	if code := <-exitCode; code != 0 {
		t.Errorf("exit code = %d, want 0", code)
	}
}

func TestUsageErrors(t *testing.T) {
	for _, tc := range []struct {
		args       []string
		code       int
		wantStderr string
	}{
		{nil, 2, "usage"},
		{[]string{"other"}, 2, "usage"},
		{[]string{"control-plane", "x"}, 2, "unexpected"},
		{[]string{"control-plane"}, 1, "--node is missing"},
		{[]string{"shared"}, 1, "--host is missing"},
	} {
		var stderr strings.Builder
		if code := run(t.Context(), tc.args, io.Discard, &stderr); code != tc.code || !strings.Contains(stderr.String(), tc.wantStderr) {
			t.Errorf("%v: exit code %d, stderr: %s", tc.args, code, stderr.String())
		}
	}
}
