package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member"
	"github.com/quorate/quorate/internal/member/filter/membudget"
	"github.com/quorate/quorate/internal/member/server"
)

// These first arguments make this binary serve a member or plain etcd, so that its CPU time can be read. The second is a servedMember.
const serveMemberCommand, servePlainCommand = "serve-member", "serve-plain"

// servedMemoryLimit is small, so that lists have to reserve their memory.
const servedMemoryLimit = 512 << 20

// servedMember is the configuration of one process.
type servedMember struct {
	server.Config
	InitialCluster string
	// HTTPPort is for plain etcd. Otherwise its gRPC would run behind the slower HTTP server.
	HTTPPort int
}

// servedCluster is the processes of one etcd with mutual TLS. Its clients use all members.
type servedCluster struct {
	*clientv3.Client
	http    *http.Client
	httpURL string

	dir       string
	processes []*exec.Cmd
	inputs    []io.Closer
}

// startServedCluster starts processes that print a line when they serve, and that end with their standard input.
func startServedCluster(ctx context.Context, command string, size int) (_ *servedCluster, err error) {
	c := &servedCluster{}
	if c.dir, err = os.MkdirTemp("", "bench-requests-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.stop()
		}
	}()

	members, err := configureServedMembers(c.dir, size)
	if err != nil {
		return nil, err
	}
	if err := c.startProcesses(ctx, command, members); err != nil {
		return nil, err
	}

	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.ClientURL)
	}
	if c.httpURL = endpoints[0]; command == servePlainCommand {
		c.httpURL = "https://" + members[0].Listen.Address(members[0].HTTPPort)
	}

	config, err := loadClientTLS(c.dir)
	if err != nil {
		return nil, err
	}
	c.http = &http.Client{Transport: &http.Transport{TLSClientConfig: config.Clone(), MaxIdleConnsPerHost: requestClients}}
	c.Client, err = clientv3.New(clientv3.Config{Endpoints: endpoints, TLS: config, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithNoProxy()}})
	return c, err
}

func configureServedMembers(dir string, size int) ([]servedMember, error) {
	members, peers := make([]servedMember, size), make([]string, size)
	for i := range members {
		config, configErr := configureMember(dir, fmt.Sprint("bench-", i))
		port, portErr := findFreePort()
		if err := errors.Join(configErr, portErr); err != nil {
			return nil, err
		}
		config.ReadMemory = membudget.ReadMemory(servedMemoryLimit)
		members[i], peers[i] = servedMember{Config: config, HTTPPort: port}, fmt.Sprint(config.Name, "=", config.PeerURL)
	}

	for i := range members {
		members[i].InitialCluster = strings.Join(peers, ",")
	}
	return members, writeCertificates(dir)
}

func (c *servedCluster) startProcesses(ctx context.Context, command string, members []servedMember) error {
	var outputs []io.Reader
	for _, m := range members {
		encoded, encodeErr := json.Marshal(m)
		cmd := exec.CommandContext(ctx, os.Args[0], command, string(encoded))
		cmd.Stderr = os.Stderr
		in, inErr := cmd.StdinPipe()
		out, outErr := cmd.StdoutPipe()
		if err := errors.Join(encodeErr, inErr, outErr, cmd.Start()); err != nil {
			return err
		}
		c.processes, c.inputs, outputs = append(c.processes, cmd), append(c.inputs, in), append(outputs, out)
	}

	for _, out := range outputs {
		if _, err := bufio.NewReader(out).ReadString('\n'); err != nil {
			return err
		}
	}
	return nil
}

func (c *servedCluster) stop() {
	if c.Client != nil {
		_ = c.Close()
	}
	for i, cmd := range c.processes {
		_, _ = c.inputs[i].Close(), cmd.Wait()
	}
	_ = os.RemoveAll(c.dir)
}

func (c *servedCluster) post(ctx context.Context, path, body string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.httpURL+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	return err
}

func (c *servedCluster) readCPUSeconds() (seconds float64) {
	for _, cmd := range c.processes {
		seconds += readCPUSeconds(fmt.Sprint("/proc/", cmd.Process.Pid))
	}
	return seconds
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

func serveMember(ctx context.Context, encoded string) error {
	var m servedMember
	if err := json.Unmarshal([]byte(encoded), &m); err != nil {
		return err
	}

	go member.TuneCollector(ctx)
	if _, err := bootstrapMember(m.Config, m.InitialCluster); err != nil {
		return err
	}
	return announceAndServe()
}

func servePlain(_ context.Context, encoded string) error {
	var m servedMember
	if err := json.Unmarshal([]byte(encoded), &m); err != nil {
		return err
	}

	at := func(port int) []url.URL { return []url.URL{{Scheme: "https", Host: m.Listen.Address(port)}} }
	config, certificate := embed.NewConfig(), filepath.Join(m.TLSDir, "cert.pem")
	config.Name, config.Dir, config.LogLevel, config.InitialCluster = string(m.Name), m.Dir, "fatal", m.InitialCluster
	config.ListenPeerUrls, config.AdvertisePeerUrls = at(m.Listen.Peer), at(m.Listen.Peer)
	config.ListenClientUrls, config.AdvertiseClientUrls, config.ListenClientHttpUrls = at(m.Listen.Client), at(m.Listen.Client), at(m.HTTPPort)
	config.ClientTLSInfo = transport.TLSInfo{CertFile: certificate, KeyFile: filepath.Join(m.TLSDir, "key.pem"), TrustedCAFile: certificate, ClientCertAuth: true}
	config.PeerTLSInfo, config.EnableGRPCGateway = config.ClientTLSInfo, true

	e, err := embed.StartEtcd(config)
	if err != nil {
		return err
	}
	<-e.Server.ReadyNotify()
	return announceAndServe()
}

func announceAndServe() error {
	fmt.Println("serving")
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}
