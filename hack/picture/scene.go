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

// recordScene creates a cluster, writes a key, deletes a member's volume and reads the key again. It returns the
// recorded lines.
func recordScene(ctx context.Context, stateDir string) ([]line, error) {
	tmpDir, err := os.MkdirTemp("", "quorate-picture-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmpDir)
	t := &terminal{}
	if err := t.setUpNamespace(ctx, stateDir, tmpDir); err != nil {
		return nil, err
	}
	defer t.deleteNamespace()
	if err := t.runCommands(ctx,
		"kubectl apply -f config/samples/etcdcluster.yaml",
		"kubectl wait etcdcluster/demo --for=condition=Ready",
		"kubectl get etcdcluster"); err != nil {
		return nil, err
	}
	disconnect, err := t.connectEtcdctl(ctx, tmpDir)
	if err != nil {
		return nil, err
	}
	defer disconnect()
	if err := t.runCommands(ctx,
		"etcdctl put greeting hello",
		"kubectl annotate pvc/data-demo-0 etcd.quorate.dev/allow-deletion=true",
		"kubectl delete pvc/data-demo-0 pod/demo-0 --wait=false",
		"kubectl get etcdcluster",
		"kubectl wait etcdcluster/demo --for=condition=Ready",
		"kubectl get etcdcluster",
		"etcdctl get greeting"); err != nil {
		return nil, err
	}
	return t.lines, validateRecording(t.lines)
}

// validateRecording returns an error unless the recording shows the loss of a member, its recovery and the key. Timing
// varies, so a run can miss one of these states.
func validateRecording(lines []line) error {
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

// setUpNamespace creates the namespace, and a kubeconfig that selects it.
func (t *terminal) setUpNamespace(ctx context.Context, stateDir, tmpDir string) error {
	config, err := os.ReadFile(filepath.Join(stateDir, "kubeconfig"))
	if err != nil {
		return fmt.Errorf("there is no Kubernetes: %w\nType: make demo", err)
	}
	kubeconfig := filepath.Join(tmpDir, "kubeconfig")
	if err := os.WriteFile(kubeconfig, config, 0o600); err != nil {
		return err
	}
	t.env = []string{"KUBECONFIG=" + kubeconfig, "PATH=" + filepath.Join(stateDir, "bin") + ":" + os.Getenv("PATH")}
	for _, args := range [][]string{
		{"delete", "namespace", namespace, "--ignore-not-found"}, // a killed run may have left it
		{"create", "namespace", namespace},
		{"config", "set-context", "--current", "--namespace", namespace},
	} {
		if out, err := t.newCommand(ctx, "kubectl", args...).CombinedOutput(); err != nil {
			return fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, out)
		}
	}
	return nil
}

func (t *terminal) deleteNamespace() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	if out, err := t.newCommand(ctx, "kubectl", "delete", "namespace", namespace).CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "picture: the namespace %s is left behind: %v: %s\n", namespace, err, out)
	}
}

// connectEtcdctl sets the environment of etcdctl: the client certificate, and a port forward to a member that the
// scene does not delete.
func (t *terminal) connectEtcdctl(ctx context.Context, tmpDir string) (disconnect func(), err error) {
	out, err := t.newCommand(ctx, "kubectl", "get", "secret", "demo-client-tls", "-o", "json").Output()
	if err != nil {
		return nil, fmt.Errorf("read the certificate: %w", err)
	}
	var secret struct{ Data map[string][]byte }
	if err := json.Unmarshal(out, &secret); err != nil {
		return nil, err
	}
	for name, content := range secret.Data {
		if err := os.WriteFile(filepath.Join(tmpDir, name), content, 0o600); err != nil {
			return nil, err
		}
	}
	address, disconnect, err := t.startPortForward(ctx)
	t.env = append(t.env, "ETCDCTL_ENDPOINTS="+address, "ETCDCTL_CACERT="+filepath.Join(tmpDir, "ca.crt"),
		"ETCDCTL_CERT="+filepath.Join(tmpDir, "tls.crt"), "ETCDCTL_KEY="+filepath.Join(tmpDir, "tls.key"))
	return disconnect, err
}

// startPortForward forwards a local port to a member, and returns its URL.
func (t *terminal) startPortForward(ctx context.Context) (address string, stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	cmd := t.newCommand(ctx, "kubectl", "port-forward", "pod/demo-2", ":2379")
	out, err := cmd.StdoutPipe()
	if err != nil {
		cancel()
		return "", nil, err
	}
	if err := cmd.Start(); err != nil {
		cancel()
		return "", nil, err
	}
	stop = func() { cancel(); _ = cmd.Wait() }
	// kubectl first prints a line such as "Forwarding from 127.0.0.1:40123 -> 2379".
	firstLine, _ := bufio.NewReader(out).ReadString('\n')
	words := strings.Fields(firstLine)
	if len(words) < 3 {
		stop()
		return "", nil, errors.New("kubectl port-forward does not say where it listens: " + firstLine)
	}
	return "https://" + words[2], stop, nil
}
