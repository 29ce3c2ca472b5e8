package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	remoteKeys      = 1000
	remoteRoundTrip = 50 * time.Millisecond
)

// measureRemoteSearch compares a search with etcdctl's list of the same keys, both over a slow link.
func measureRemoteSearch(ctx context.Context, etcd *clientv3.Client, o options) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	go serveSlowLink(listener, strings.TrimPrefix(etcd.Endpoints()[0], "http://"))
	endpoint := "http://" + listener.Addr().String()
	browser, err := startExplorer(ctx, os.Args[0], serveExplorerCommand, endpoint)
	if err != nil {
		return err
	}
	defer browser.stop()
	if _, err := browser.timeFirstRow(ctx, nil); err != nil { // The page shows the tree before a user can search.
		return err
	}
	var searches, lists []float64
	for range o.runs {
		start := time.Now()
		if err := browser.searchAll(ctx, remoteKeys); err != nil {
			return err
		}
		searches, start = append(searches, time.Since(start).Seconds()), time.Now()
		out, err := exec.CommandContext(ctx, o.etcdctl, "--endpoints", endpoint, "get", "", "--prefix", "--keys-only").CombinedOutput()
		if err != nil {
			return fmt.Errorf("run etcdctl: %w: %.300s", err, out)
		}
		lists = append(lists, time.Since(start).Seconds())
	}
	printNote("%d keys over %s: a search takes %.2f s; etcdctl, which also connects, takes %.2f s", remoteKeys, remoteRoundTrip, median(searches), median(lists))
	printResult("explorer.search.remote.ratio", median(searches)/median(lists), "", atMost(3))
	return nil
}

// serveSlowLink forwards connections to address until the listener is closed.
func serveSlowLink(listener net.Listener, address string) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", address)
		if err != nil {
			_ = client.Close()
			continue
		}
		go copyDelayed(server, client)
		go copyDelayed(client, server)
	}
}

// copyDelayed delays all data by half a round trip, without limiting the bandwidth.
func copyDelayed(to, from net.Conn) {
	type packet struct {
		payload []byte
		due     time.Time
	}
	inFlight := make(chan packet, 1024)
	defer close(inFlight)
	go func() {
		for p := range inFlight {
			time.Sleep(time.Until(p.due))
			_, _ = to.Write(p.payload)
		}
		_ = to.Close()
	}()
	for {
		buffer := make([]byte, 32<<10)
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		inFlight <- packet{buffer[:n], time.Now().Add(remoteRoundTrip / 2)}
	}
}
