package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// provider is a Kubernetes to run the demo on.
type provider struct {
	description string
	// setupSteps run first. After them, the API server is reachable and the nodes have the images.
	setupSteps []step
	kubectl    kubectl
	// operatorID identifies the operator's build, whose tag stays the same while the code changes.
	operatorID func(context.Context) (string, error)
	// cleanupCommand is the shell command that removes the demo's resources.
	cleanupCommand string
}

func newProvider(cluster, stateDir, goos string) (*provider, error) {
	if goos != "linux" && (cluster == "embedded" || cluster == "local") {
		return nil, fmt.Errorf("the %s Kubernetes needs Linux, and this is %s. With Docker and kind, run: make demo CLUSTER=kind", cluster, goos)
	}
	switch cluster {
	case "embedded":
		return newBuiltinProvider("an embedded Kubernetes, whose pods are plain processes", stateDir, filepath.Join(stateDir, "bin/images/operator"),
			step{"Get Kubernetes and build etcd" + slowFirstRunNote, makeTarget("-j3", "embedded-binaries", "download-modules")},
			step{"Start Kubernetes", makeTarget("embedded-up")},
			step{"Build Quorate" + slowFirstRunNote, makeTarget("embedded-images")},
		), nil
	case "local":
		return newBuiltinProvider("a local Kubernetes with real kubelets", stateDir, ".images/operator.tar",
			step{"Check the machine, and install missing Debian packages", makeTarget("local-machine")},
			step{"Build and start Kubernetes" + slowFirstRunNote, makeTarget("local-up")},
			step{"Build and load Quorate's images" + slowFirstRunNote, makeTarget("images-load", "load-image-load")},
		), nil
	case "kind":
		return newKindProvider(), nil
	case "minikube":
		return newMinikubeProvider(), nil
	case "current":
		return newCurrentContextProvider(), nil
	}
	return nil, fmt.Errorf("CLUSTER=%s is unknown. Use embedded (the default), local, kind, minikube or current", cluster)
}

const slowFirstRunNote = " (minutes the first time)"

// newBuiltinProvider returns a Kubernetes that hack/cluster runs, with embedded or local nodes.
func newBuiltinProvider(description, stateDir, operatorFile string, setupSteps ...step) *provider {
	return &provider{
		description: description, setupSteps: setupSteps, cleanupCommand: "make cluster-down",
		kubectl: kubectl{dir: filepath.Join(stateDir, "bin"), kubeconfig: filepath.Join(stateDir, "kubeconfig")},
		operatorID: func(context.Context) (string, error) {
			content, err := os.ReadFile(operatorFile)
			return fmt.Sprintf("%x", sha256.Sum256(content)), err
		},
	}
}

// newCurrentContextProvider returns the cluster of kubectl's current context. Its nodes must be able to get the images.
func newCurrentContextProvider() *provider {
	return &provider{
		description: "the current context of kubectl",
		setupSteps:  []step{{"Check the context", checkCurrentContext}},
		operatorID:  func(context.Context) (string, error) { return "", nil },
		cleanupCommand: "kubectl delete -f " + scheduleManifest + " --wait=false && kubectl delete etcdcluster " + clusterName +
			" && kubectl delete -k config/uninstall",
	}
}

// checkCurrentContext rejects a namespace in which the demo would destroy a volume of the user's own cluster.
func checkCurrentContext(ctx context.Context) error {
	if err := requireCommands("kubectl"); err != nil {
		return err
	}
	var k kubectl
	name, err := k.run(ctx, "config", "current-context")
	if err != nil {
		return errors.New("kubectl has no current context. Choose one with: kubectl config use-context NAME")
	}
	printIndented(name)
	existing, err := k.run(ctx, "get", "statefulsets,pvc", "--selector", "etcd.quorate.dev/cluster="+clusterName, "-o", "name")
	if err != nil || existing == "" {
		return err
	}
	if demoClusters, _ := k.run(ctx, "get", "etcdclusters", "--selector", demoLabel, "-o", "name"); demoClusters == "" {
		return errors.New("this namespace has data of a cluster named " + clusterName + ", and the demo would destroy one of its volumes. " +
			"Switch to another namespace: kubectl config set-context --current --namespace NAME")
	}
	return nil
}

var installGuides = map[string]string{
	"kubectl":  "https://kubernetes.io/docs/tasks/tools",
	"kind":     "https://kind.sigs.k8s.io/docs/user/quick-start",
	"minikube": "https://minikube.sigs.k8s.io/docs/start",
}

func requireCommands(names ...string) error {
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			return fmt.Errorf("%s is missing. See %s to install it", name, installGuides[name])
		}
	}
	return nil
}

// nextCommands returns shell commands that connect to the cluster, back it up and open the explorer.
func (p *provider) nextCommands() []string {
	var commands []string
	if p.kubectl.kubeconfig != "" {
		commands = append(commands, "export KUBECONFIG="+shellPath(p.kubectl.kubeconfig))
	}
	if p.kubectl.dir != "" {
		commands = append(commands, "export PATH="+shellPath(p.kubectl.dir)+`:"$PATH"`)
	}
	return append(commands,
		"kubectl get etcdcluster,pods",
		"# Make a backup, and verify it by a restore",
		"kubectl apply -f config/samples/backup.yaml",
		"kubectl wait etcdbackup/demo-first --for=condition=Complete --timeout=2m",
		"# Explore the keys and their history in a browser",
		pluginPath+" ui "+clusterName,
	)
}

// shellPath returns the absolute path, quoted for a POSIX shell.
func shellPath(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
