//go:build docker

package docker

import (
	"bufio"
	"encoding/base64"
	"io"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"testing"
)

// exploreControlPlane follows docs/explorer-pod.md, and reads the operator's Deployment from the etcd of Kubernetes.
func (c cluster) exploreControlPlane(t *testing.T) {
	commands := c.readDocCommands(t, "docs/explorer-pod.md", "## Control-plane etcd")[0]
	commands = strings.TrimSpace(strings.ReplaceAll(commands, "config/explorer/kind", "config/explorer/"+c.name))
	lastLine := strings.LastIndex(commands, "\n") + 1

	output := c.Run(t, commands[:lastLine])
	token := regexp.MustCompile(`/\?token=\S+`).FindString(output)
	if token == "" {
		t.Fatalf("the explorer's log has no link:\n%s", output)
	}
	address := c.forwardPort(t, strings.Replace(commands[lastLine:], " 8080", " :8080", 1)) // any free port

	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	browser := &http.Client{Jar: jar}
	mustGet(t, browser, "http://"+address+token)
	key := base64.RawURLEncoding.EncodeToString([]byte("/registry/deployments/quorate-system/quorate-operator"))
	if value := mustGet(t, browser, "http://"+address+"/api/v1/targets/control-plane/value?key="+key); !strings.Contains(value, "kind: Deployment") {
		t.Errorf("the explorer does not show a Deployment: %s", value)
	}
	c.Run(t, "kubectl delete -k config/explorer/"+c.name)
}

// forwardPort runs a kubectl port-forward command until the test ends, and returns its local address.
func (c cluster) forwardPort(t *testing.T, command string) string {
	t.Helper()
	cmd := c.Command(t.Context(), "exec "+command)
	cmd.Stderr = t.Output()
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // The canceled test context has killed the process.
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(line)
}

func mustGet(t *testing.T, client *http.Client, url string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: %s, %v: %s", url, response.Status, err, body)
	}
	return string(body)
}
