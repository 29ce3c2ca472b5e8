package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	operatorDeployment = "deployment/quorate-operator"
	operatorNamespace  = "--namespace=quorate-system"
)

// kubectl runs kubectl. The zero value uses $PATH and the user's kubeconfig.
type kubectl struct{ dir, kubeconfig string }

func (k kubectl) run(ctx context.Context, args ...string) (string, error) {
	return k.runWithInput(ctx, "", args...)
}

func (k kubectl) runWithInput(ctx context.Context, stdin string, args ...string) (string, error) {
	if k.kubeconfig != "" {
		args = append([]string{"--kubeconfig", k.kubeconfig}, args...)
	}
	return captureOutput(ctx, stdin, filepath.Join(k.dir, "kubectl"), args...)
}

// printAndRun prints a command as a user would type it, and runs it.
func (k kubectl) printAndRun(ctx context.Context, args ...string) error {
	quotedArgs := slices.Clone(args)
	for i, arg := range quotedArgs {
		if strings.Contains(arg, `"`) {
			quotedArgs[i] = "'" + arg + "'"
		}
	}
	printIndented("$ kubectl " + strings.Join(quotedArgs, " "))
	_, err := k.run(ctx, args...)
	return err
}

// install applies config/default. It restarts an operator that runs another build under the same tag.
func (d *demo) install(ctx context.Context) error {
	id, err := d.operatorID(ctx)
	if err != nil {
		return err
	}
	runningID, getErr := d.kubectl.run(ctx, operatorNamespace, "get", operatorDeployment,
		"-o", `jsonpath={.metadata.annotations.etcd\.quorate\.dev/demo-image}`)
	if err := d.kubectl.printAndRun(ctx, "apply", "-k", "config/default"); err != nil {
		return err
	}
	if getErr == nil && runningID != id {
		if err := d.kubectl.printAndRun(ctx, operatorNamespace, "rollout", "restart", operatorDeployment); err != nil {
			return err
		}
	}
	if _, err := d.kubectl.run(ctx, operatorNamespace, "annotate", "--overwrite", operatorDeployment, "etcd.quorate.dev/demo-image="+id); err != nil {
		return err
	}
	return poll(ctx, "the operator", func() (bool, error) {
		if _, err := d.kubectl.run(ctx, operatorNamespace, "rollout", "status", operatorDeployment, "--timeout=10s"); err == nil {
			return true, nil
		}
		return false, d.checkImages(ctx, operatorNamespace)
	})
}

// checkImages fails if one of the selected pods waits for an image that its node cannot pull.
func (d *demo) checkImages(ctx context.Context, selectorFlag string) error {
	images, _ := d.kubectl.run(ctx, "get", "pods", selectorFlag,
		"-o", `jsonpath={.items[*].status.containerStatuses[?(@.state.waiting.reason=="ImagePullBackOff")].image}`)
	if images != "" {
		return fmt.Errorf("the nodes cannot pull %s. Build the images with make docker-images docker-load-image, and load them as docs/install.md shows", images)
	}
	return nil
}

// withDiagnostics wraps run, so that a failure prints the cluster's state.
func (d *demo) withDiagnostics(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := run(ctx)
		if err != nil && ctx.Err() == nil {
			d.printState(ctx)
		}
		return err
	}
}

func (d *demo) printState(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for _, args := range [][]string{
		{"get", "etcdclusters,etcdbackupschedules,pods,pvc", "-o", "wide"},
		{"get", "events", "--sort-by=.lastTimestamp", "--field-selector=type=Warning"},
		{operatorNamespace, "get", "pods"},
		{operatorNamespace, "logs", operatorDeployment, "--tail=10"},
	} {
		out, err := d.kubectl.run(ctx, args...)
		if err != nil {
			continue
		}
		printIndented("\n$ kubectl " + strings.Join(args, " "))
		lines := strings.Split(out, "\n")
		for _, line := range lines[max(0, len(lines)-16):] {
			printIndented(fmt.Sprintf("%.240s", line))
		}
	}
}
