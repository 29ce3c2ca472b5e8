package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

const namespace = "quorate-demo"

// play shows a cluster that is made, used, and loses a volume.
func play(ctx context.Context, state string) ([]line, error) {
	folder, err := os.MkdirTemp("", "quorate-picture-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	t := &terminal{}
	if err := t.prepare(ctx, state, folder); err != nil {
		return nil, err
	}
	defer t.clean()
	if err := t.enter(ctx,
		"kubectl apply -f config/samples/etcdcluster.yaml",
		"kubectl wait etcd/demo --for=condition=Ready",
		"kubectl get etcd"); err != nil {
		return nil, err
	}
	disconnect, err := t.connect(ctx, folder)
	if err != nil {
		return nil, err
	}
	defer disconnect()
	if err := t.enter(ctx,
		"etcdctl put greeting hello",
		"kubectl delete pvc/data-demo-0 pod/demo-0 --wait=false",
		"kubectl get etcd",
		"kubectl wait etcd/demo --for=condition=Ready",
		"kubectl get etcd",
		"etcdctl get greeting"); err != nil {
		return nil, err
	}
	return t.lines, told(t.lines)
}

// told says whether the picture shows what it is for. Times differ from run to run.
func told(lines []line) error {
	var text strings.Builder
	for _, l := range lines {
		text.WriteString(l.text + "\n")
	}
	if !regexp.MustCompile(`(?s) 3/3 .* 2/[23] .* 3/3 .*\nhello\n$`).MatchString(text.String()) {
		return errors.New("this run does not show a cluster that loses a member, gets it back, and still has the key. " +
			"Type make picture again, on a quiet machine")
	}
	return nil
}

// prepare makes the namespace, and a kubeconfig that leads to it.
func (t *terminal) prepare(ctx context.Context, state, folder string) error {
	config, err := os.ReadFile(filepath.Join(state, "kubeconfig"))
	if err != nil {
		return fmt.Errorf("there is no Kubernetes: %w\nType: make demo", err)
	}
	own := filepath.Join(folder, "kubeconfig")
	if err := os.WriteFile(own, config, 0o600); err != nil {
		return err
	}
	t.env = []string{"KUBECONFIG=" + own, "PATH=" + filepath.Join(state, "bin") + ":" + os.Getenv("PATH")}
	for _, args := range [][]string{
		{"delete", "namespace", namespace, "--ignore-not-found"}, // of a run that was killed
		{"create", "namespace", namespace},
		{"config", "set-context", "--current", "--namespace", namespace},
	} {
		if out, err := t.command(ctx, "kubectl", args...).CombinedOutput(); err != nil {
			return fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, out)
		}
	}
	return nil
}

func (t *terminal) clean() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	if out, err := t.command(ctx, "kubectl", "delete", "namespace", namespace).CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "picture: the namespace %s is left behind: %v: %s\n", namespace, err, out)
	}
}

// connect lets etcdctl reach the cluster, by its environment: the certificate
// for applications, and a way to a member that goes on running.
func (t *terminal) connect(ctx context.Context, folder string) (disconnect func(), err error) {
	out, err := t.command(ctx, "kubectl", "get", "secret", "demo-client-tls", "-o", "json").Output()
	if err != nil {
		return nil, fmt.Errorf("read the certificate: %w", err)
	}
	var secret struct{ Data map[string][]byte }
	if err := json.Unmarshal(out, &secret); err != nil {
		return nil, err
	}
	for name, content := range secret.Data {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o600); err != nil {
			return nil, err
		}
	}
	address, disconnect, err := t.forward(ctx)
	t.env = append(t.env, "ETCDCTL_ENDPOINTS="+address, "ETCDCTL_CACERT="+filepath.Join(folder, "ca.crt"),
		"ETCDCTL_CERT="+filepath.Join(folder, "tls.crt"), "ETCDCTL_KEY="+filepath.Join(folder, "tls.key"))
	return disconnect, err
}

// forward returns the local address that leads to a member.
func (t *terminal) forward(ctx context.Context) (address string, end func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	cmd := t.command(ctx, "kubectl", "port-forward", "pod/demo-2", ":2379")
	out, err := cmd.StdoutPipe()
	if err != nil {
		cancel()
		return "", nil, err
	}
	if err := cmd.Start(); err != nil {
		cancel()
		return "", nil, err
	}
	end = func() { cancel(); _ = cmd.Wait() }
	// Forwarding from 127.0.0.1:40123 -> 2379
	first, _ := bufio.NewReader(out).ReadString('\n')
	words := strings.Fields(first)
	if len(words) < 3 {
		end()
		return "", nil, errors.New("kubectl port-forward does not say where it listens: " + first)
	}
	return "https://" + words[2], end, nil
}
