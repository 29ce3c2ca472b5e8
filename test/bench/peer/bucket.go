package main

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/quorate/quorate/test/storeserver/bucket"
	"github.com/quorate/quorate/test/storeserver/network"
)

// serveBucket serves a directory as a distant S3 bucket on port 7070, until it fails. The variables TLS_CERT and TLS_KEY have PEM.
// The file .throttled in the directory may have the share of the requests that are throttled.
func serveBucket(dir string) error {
	files, err := bucket.Open(dir)
	listener, listenErr := net.Listen("tcp", ":7070")
	if err := errors.Join(err, listenErr); err != nil {
		return err
	}
	server, err := network.Serve(listener, []byte(os.Getenv("TLS_CERT")), []byte(os.Getenv("TLS_KEY")), files)
	if err != nil {
		return err
	}

	for ; ; time.Sleep(100 * time.Millisecond) {
		text, _ := os.ReadFile(filepath.Join(dir, ".throttled"))
		share, _ := strconv.ParseFloat(string(text), 64)
		server.SetFaults(network.Faults{Latency: network.Latency, ThrottledShare: share})
	}
}
