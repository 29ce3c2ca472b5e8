package main

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
)

// profile is the name of the kind cluster, and of the minikube profile.
const profile = "quorate"

const kindConfig = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes: [{role: control-plane}, {role: worker}, {role: worker}, {role: worker}]
`

func newKindProvider() *provider {
	return newDockerProvider("kind", startKind, []string{"load", "docker-image", "--name", profile}, "kind delete cluster --name "+profile)
}

func startKind(ctx context.Context) error {
	clusters, err := captureOutput(ctx, "", "kind", "get", "clusters")
	if err != nil {
		return err
	}
	if slices.Contains(strings.Fields(clusters), profile) {
		return streamCommand(ctx, "kind", "export", "kubeconfig", "--name", profile)
	}
	const file = "dist/kind.yaml"
	if err := os.WriteFile(file, []byte(kindConfig), 0o644); err != nil {
		return err
	}
	return streamCommand(ctx, "kind", "create", "cluster", "--name", profile, "--config", file, "--wait", "5m")
}

// newMinikubeProvider returns a one-node cluster, because minikube's default StorageClass works only on the first
// node. It uses containerd, because minikube removes an image before it loads a new build, and Docker rejects that
// while a pod uses the image.
func newMinikubeProvider() *provider {
	start := func(ctx context.Context) error {
		return streamCommand(ctx, "minikube", "start", "--profile", profile, "--container-runtime=containerd")
	}
	return newDockerProvider("minikube", start, []string{"image", "load", "--profile", profile}, "minikube delete --profile "+profile)
}

// newDockerProvider returns a cluster that the given tool runs in Docker. It has its own kubeconfig, so that the
// user's stays unchanged.
func newDockerProvider(tool string, start func(context.Context) error, loadArgs []string, cleanupCommand string) *provider {
	kubeconfig := "dist/" + tool + "-kubeconfig"
	for _, variable := range []string{"OPERATOR_IMAGE", "MEMBER_IMAGE", "BACKUP_IMAGE", "EXPLORER_IMAGE", "LOAD_IMAGE"} {
		loadArgs = append(loadArgs, os.Getenv(variable))
	}
	return &provider{
		description: "the " + tool + " cluster " + profile, kubectl: kubectl{kubeconfig: kubeconfig}, cleanupCommand: cleanupCommand,
		setupSteps: []step{
			{"Check prerequisites", func(ctx context.Context) error {
				if err := makeTarget("docker-check")(ctx); err != nil {
					return err
				}
				return requireCommands(tool, "kubectl")
			}},
			{"Build Quorate's images" + slowFirstRunNote, makeTarget("docker-images", "docker-load-image")},
			{"Start " + tool, func(ctx context.Context) error {
				if err := errors.Join(os.MkdirAll("dist", 0o755), os.Setenv("KUBECONFIG", kubeconfig)); err != nil {
					return err
				}
				return start(ctx)
			}},
			{"Load the images", func(ctx context.Context) error { return streamCommand(ctx, tool, loadArgs...) }},
		},
		operatorID: func(ctx context.Context) (string, error) {
			return captureOutput(ctx, "", "docker", "image", "inspect", "--format", "{{.Id}}", os.Getenv("OPERATOR_IMAGE"))
		},
	}
}
