package main

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
)

// startEtcd starts an embedded single-member etcd in a temporary directory.
func startEtcd(ctx context.Context) (endpoint string, stop func(), err error) {
	dir, err := os.MkdirTemp("", "quorate-bench-")
	if err != nil {
		return "", nil, err
	}
	config := embed.NewConfig()
	config.Dir, config.LogLevel, config.QuotaBackendBytes = dir, "fatal", 4<<30
	urls := make([]url.URL, 2)
	for i := range urls {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return "", nil, err
		}
		urls[i] = url.URL{Scheme: "http", Host: listener.Addr().String()}
		_ = listener.Close()
	}
	config.ListenClientUrls, config.AdvertiseClientUrls = urls[:1], urls[:1]
	config.ListenPeerUrls, config.AdvertisePeerUrls = urls[1:], urls[1:]
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	server, err := embed.StartEtcd(config)
	if err != nil {
		return "", nil, err
	}
	select {
	case <-server.Server.ReadyNotify():
	case <-ctx.Done():
	}
	return urls[0].String(), func() {
		server.Close()
		_ = os.RemoveAll(dir)
	}, ctx.Err()
}

// registryKey returns key i of a million that resemble a large Kubernetes cluster: pods in 2,000 namespaces, 100,000
// leases under one prefix, and forty other kinds.
func registryKey(i int) string {
	switch {
	case i < 600_000:
		return fmt.Sprintf("/registry/pods/ns-%04d/pod-%03d-5d8f9c7b6d-x2x4z", i/300, i%300)
	case i < 700_000:
		return fmt.Sprintf("/registry/leases/all/lease-%06d", i-600_000)
	}
	return fmt.Sprintf("/registry/kind-%02d.example.com/ns-%04d/name-%06d", i%40, i%2000, i)
}

// withRegistry calls measure with an etcd that has keyCount keys, evenly chosen from the million of registryKey.
func withRegistry(ctx context.Context, keyCount int, measure func(*clientv3.Client) error) error {
	endpoint, stop, err := startEtcd(ctx)
	if err != nil {
		return err
	}
	defer stop()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer func() { _ = etcd.Close() }()
	if err := fillRegistry(ctx, etcd, keyCount); err != nil {
		return err
	}
	return measure(etcd)
}

func fillRegistry(ctx context.Context, etcd *clientv3.Client, keyCount int) error {
	const batchSize = 100
	value := strings.Repeat("x", 200)
	batches, errs := make(chan int), make(chan error, 16)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var writers sync.WaitGroup
	for range cap(errs) {
		writers.Go(func() {
			for offset := range batches {
				var puts []clientv3.Op
				for i := offset; i < min(offset+batchSize, keyCount); i++ {
					puts = append(puts, clientv3.OpPut(registryKey(i*1_000_000/keyCount), value))
				}
				if _, err := etcd.Txn(ctx).Then(puts...).Commit(); err != nil {
					errs <- err
					cancel()
					return
				}
			}
		})
	}
	for offset := 0; offset < keyCount && ctx.Err() == nil; offset += batchSize {
		select {
		case batches <- offset:
		case <-ctx.Done():
		}
	}
	close(batches)
	writers.Wait()
	select {
	case err := <-errs:
		return fmt.Errorf("write %d keys: %w", keyCount, err)
	default:
		return ctx.Err()
	}
}

// readMemoryMiB returns a field of a process's status, such as VmHWM, the peak resident set size.
func readMemoryMiB(pid int, field string) (float64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, after, found := strings.Cut(string(text), field+":")
	var kib float64
	if _, err := fmt.Sscan(after, &kib); err != nil || !found {
		return 0, fmt.Errorf("read the memory of process %d: %w", pid, err)
	}
	return kib / 1024, nil
}
