package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

const (
	// requestsMeasurement is the name of a measurement that can run without Kubernetes.
	requestsMeasurement = "requests"
	// These first arguments make this binary serve a member or plain etcd, so that its CPU time can be read.
	serveMemberCommand, servePlainCommand = "serve-member", "serve-plain"

	// Turns are short, because the speed of a shared machine changes within seconds.
	requestClients, requestsPerClient, requestTurns = 32, 25, 120
	// idleWatches is about what one member has of a kube-apiserver. Each occupies a worker of the member's gRPC server.
	idleWatches = 100
)

// servedEtcd is a process that serves one etcd with mutual TLS.
type servedEtcd struct {
	*clientv3.Client
	process string // its directory in /proc
}

// measureRequests compares the CPU time that a member and plain etcd need for the same requests. They take turns.
func (*bench) measureRequests(ctx context.Context) error {
	var servers [2]servedEtcd
	for i, command := range []string{serveMemberCommand, servePlainCommand} {
		s, stop, err := startServedEtcd(ctx, command)
		if err != nil {
			return err
		}
		defer stop()
		servers[i] = s
		for stream := range idleWatches {
			<-s.Watch(metadata.AppendToOutgoingContext(ctx, "stream", strconv.Itoa(stream)), "idle", clientv3.WithCreatedNotify())
		}
	}
	for _, kind := range []struct {
		name string
		op   clientv3.Op
		goal float64
	}{{"put", clientv3.OpPut("key", strings.Repeat("x", 256)), 1}, {"get", clientv3.OpGet("key"), 0.9}} {
		var total [2]float64
		for turn := range requestTurns {
			for _, i := range []int{turn % 2, 1 - turn%2} {
				seconds, err := servers[i].measureCPU(ctx, kind.op)
				if err != nil {
					return fmt.Errorf("%s: %w", kind.name, err)
				}
				total[i] += seconds
			}
		}
		printNote("%s: %.1f CPU seconds in the member, and %.1f in plain etcd", kind.name, total[0], total[1])
		printResult(kind.name+".cpu.ratio", total[0]/total[1], "ratio", atMost(kind.goal))
	}
	return nil
}

func (s servedEtcd) measureCPU(ctx context.Context, op clientv3.Op) (seconds float64, err error) {
	before := readCPUSeconds(s.process)
	var clients errgroup.Group
	for range requestClients {
		clients.Go(func() (err error) {
			for i := 0; i < requestsPerClient && err == nil; i++ {
				_, err = s.Do(ctx, op)
			}
			return err
		})
	}
	err = clients.Wait()
	return readCPUSeconds(s.process) - before, err
}

// readCPUSeconds returns the user and system time of a process, given its directory in /proc, or 0 if it has ended.
func readCPUSeconds(process string) (seconds float64) {
	const userField, ticksPerSecond = 11, 100 // after the command; see proc_pid_stat(5)
	_, rest, _ := strings.Cut(readText(process+"/stat"), ") ")
	if fields := strings.Fields(rest); len(fields) > userField+1 {
		seconds = (numberAfter(" "+fields[userField], " ") + numberAfter(" "+fields[userField+1], " ")) / ticksPerSecond
	}
	return seconds
}

// startServedEtcd starts a process that prints its endpoint, and serves until its standard input ends.
func startServedEtcd(ctx context.Context, command string) (s servedEtcd, stop func(), err error) {
	dir, err := os.MkdirTemp("", "bench-requests-")
	if err != nil {
		return s, nil, err
	}
	cmd := exec.CommandContext(ctx, os.Args[0], command, dir)
	cmd.Stderr = os.Stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		return s, nil, err
	}
	end := func() { _, _, _ = in.Close(), cmd.Wait(), os.RemoveAll(dir) }
	endpoint, readErr := bufio.NewReader(out).ReadString('\n')
	config, tlsErr := loadClientTLS(dir)
	if err = errors.Join(readErr, tlsErr); err == nil {
		s.Client, err = clientv3.New(clientv3.Config{
			Endpoints: strings.Fields(endpoint), TLS: config, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithNoProxy()},
		})
	}
	if err != nil {
		end()
		return s, nil, fmt.Errorf("%s: %w", command, err)
	}
	s.process = fmt.Sprint("/proc/", cmd.Process.Pid)
	return s, func() { _ = s.Close(); end() }, nil
}

func serveMember(ctx context.Context, dir string) error {
	s, err := startMember(ctx, dir, true)
	if err != nil {
		return err
	}
	return announceAndServe(s.Config().AdvertiseClientUrls[0].Host)
}

func servePlain(_ context.Context, dir string) error {
	if err := writeCertificates(dir); err != nil {
		return err
	}
	config, certificate := embed.NewConfig(), filepath.Join(dir, "cert.pem")
	config.Dir, config.LogLevel, config.ListenPeerUrls = filepath.Join(dir, "data"), "fatal", nil
	config.ListenClientUrls = []url.URL{{Scheme: "https", Host: "127.0.0.1:0"}}
	config.ListenClientHttpUrls = []url.URL{{Scheme: "unix", Host: "http:0"}} // Otherwise gRPC would run behind the slower HTTP server.
	config.ClientTLSInfo = transport.TLSInfo{CertFile: certificate, KeyFile: filepath.Join(dir, "key.pem"), TrustedCAFile: certificate, ClientCertAuth: true}
	if err := os.Chdir(dir); err != nil {
		return err
	}
	e, err := embed.StartEtcd(config)
	if err != nil {
		return err
	}
	<-e.Server.ReadyNotify()
	i := slices.IndexFunc(e.Clients, func(l net.Listener) bool { return l.Addr().Network() == "tcp" })
	return announceAndServe(e.Clients[i].Addr().String())
}

func announceAndServe(endpoint string) error {
	fmt.Println(endpoint)
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}
