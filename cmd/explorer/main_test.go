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

// The pod beside a control plane says its link, and shows without certificates that these are missing.
func TestControlPlane(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	reader, stdout := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- run(ctx, []string{"control-plane", "--node=127.0.0.1", "--port=0", "--ca=/none", "--cert=/none", "--key=/none"}, stdout, io.Discard)
		_ = stdout.Close()
	}()
	link, err := bufio.NewReader(reader).ReadString('\n')
	if err != nil {
		t.Fatalf("it says %q, %v", link, err)
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	browser := &http.Client{Jar: jar}
	base, _, _ := strings.Cut(link, "/?")
	for _, of := range []struct {
		url    string
		status int
		says   string
	}{
		{strings.TrimSpace(link), 200, "Opening the explorer"},
		{base + "/api/v1/targets", 200, `"start":"/registry/","readOnly":"The control plane's etcd is read-only here. Change its objects with kubectl.","reveals":false`},
		{base + "/api/v1/targets/control-plane/level", 503, "certificates"},
	} {
		answer, err := browser.Get(of.url)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(answer.Body)
		_ = answer.Body.Close()
		if err != nil || answer.StatusCode != of.status || !strings.Contains(string(text), of.says) {
			t.Errorf("%s: %d %s, %v", of.url, answer.StatusCode, text, err)
		}
	}
	cancel()
	if code := <-ended; code != 0 {
		t.Errorf("it ends with %d", code)
	}
}

func TestWrongUse(t *testing.T) {
	for _, of := range []struct {
		args []string
		code int
		says string
	}{
		{nil, 2, "usage"},
		{[]string{"other"}, 2, "usage"},
		{[]string{"control-plane", "x"}, 2, "unexpected"},
		{[]string{"control-plane"}, 1, "--node is missing"},
		{[]string{"shared"}, 1, "--host is missing"},
	} {
		var said strings.Builder
		if code := run(t.Context(), of.args, io.Discard, &said); code != of.code || !strings.Contains(said.String(), of.says) {
			t.Errorf("%v ends with %d and says %s", of.args, code, said.String())
		}
	}
}
