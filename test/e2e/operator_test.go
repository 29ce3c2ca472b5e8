//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// operator is an operator that one test installs from config/namespaced.
type operator struct {
	*namespace
	config  operatorConfig
	objects []client.Object
}

// operatorConfig configures the Deployment of a test's operator.
type operatorConfig struct {
	crashPoint     string
	flags          []string
	watchNamespace string
}

type operatorOption func(*operatorConfig)

// withCrashAt makes the operator exit before or after an action, for example "after:BeginBootstrap".
func withCrashAt(point string) operatorOption {
	return func(c *operatorConfig) { c.crashPoint = point }
}

// withFlag adds a command-line flag to the operator.
func withFlag(f string) operatorOption {
	return func(c *operatorConfig) { c.flags = append(c.flags, f) }
}

// withWatchNamespace makes the operator manage another namespace than its own.
func withWatchNamespace(namespace string) operatorOption {
	return func(c *operatorConfig) { c.watchNamespace = namespace }
}

const (
	quorateVersion = "v0.1.0"
	operatorImage  = "ghcr.io/quorate/operator:" + quorateVersion
	faultsImage    = operatorImage + "-faults"
	crashEnvVar    = "QUORATE_DIE"
)

// installOperator installs an operator that by default manages only this namespace.
func (ns *namespace) installOperator(options ...operatorOption) *operator {
	ns.t.Helper()
	op := &operator{namespace: ns, config: operatorConfig{watchNamespace: ns.name}}
	op.configure(options...)
	op.objects = ns.operatorManifests(op.config.watchNamespace)
	for _, o := range op.objects {
		if d, ok := o.(*appsv1.Deployment); ok {
			op.applyConfig(d)
		}
		if err := testEnv.Create(callContext(ns.t), o); err != nil {
			ns.t.Fatalf("install %T %s: %v", o, o.GetName(), err)
		}
	}
	return op
}

// identity returns the operator's name in status.operator, "namespace/name".
func (op *operator) identity() string { return op.namespace.name + "/" + operatorName }

// configure applies options that take effect at the operator's next start.
func (op *operator) configure(options ...operatorOption) {
	for _, o := range options {
		o(&op.config)
	}
}

// applyConfig applies the configuration to the Deployment. Leader election is disabled, because the old pod is deleted
// before a new one is created.
func (op *operator) applyConfig(d *appsv1.Deployment) {
	d.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}
	c := &d.Spec.Template.Spec.Containers[0]
	c.Args = slices.DeleteFunc(c.Args, func(arg string) bool {
		return arg == "--leader-elect" || strings.HasPrefix(arg, "--watch-namespaces=") || slices.Contains(op.config.flags, arg)
	})
	c.Args = append(append(c.Args, "--watch-namespaces="+op.config.watchNamespace), op.config.flags...)
	c.Env = slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == crashEnvVar })
	c.Image = operatorImage
	if op.config.crashPoint != "" {
		c.Image = faultsImage
		c.Env = append(c.Env, corev1.EnvVar{Name: crashEnvVar, Value: op.config.crashPoint})
	}
}

// start starts the operator and waits until it is ready, unless it is configured to crash.
func (op *operator) start() {
	op.t.Helper()
	op.scale(1)
	if op.config.crashPoint != "" {
		return
	}
	eventually(op.t, longTimeout, op.identity()+" runs", func(ctx context.Context) error {
		_, err := op.runningPod(ctx)
		return err
	})
}

// stop stops the operator and waits until none of its pods is left.
func (op *operator) stop() {
	op.t.Helper()
	op.scale(0)
	eventually(op.t, mediumTimeout, op.identity()+" is gone", func(ctx context.Context) error {
		pods, err := op.listPods(ctx)
		if err == nil && len(pods) > 0 {
			err = fmt.Errorf("pod %s still exists", pods[0].Name)
		}
		return err
	})
}

func (op *operator) restart() {
	op.t.Helper()
	op.stop()
	op.start()
}

// restartWithoutCrash clears the crash point and restarts the operator.
func (op *operator) restartWithoutCrash() {
	op.t.Helper()
	op.stop()
	op.configure(withCrashAt(""))
	op.start()
}

func (op *operator) scale(replicas int32) {
	op.t.Helper()
	updateObject(op.namespace, operatorName, &appsv1.Deployment{}, func(d *appsv1.Deployment) {
		d.Spec.Replicas = &replicas
		op.applyConfig(d)
	})
}

// waitForCrash waits until the operator has exited at its crash point.
func (op *operator) waitForCrash() {
	op.t.Helper()
	eventually(op.t, longTimeout, "the operator dies "+op.config.crashPoint, func(ctx context.Context) error {
		pods, err := op.listPods(ctx)
		if err != nil {
			return err
		}
		for _, p := range pods {
			for _, c := range p.Status.ContainerStatuses {
				for _, state := range []corev1.ContainerState{c.State, c.LastTerminationState} {
					if state.Terminated != nil && state.Terminated.ExitCode == 137 {
						return nil
					}
				}
			}
		}
		return errors.New("it has not crashed")
	})
}

// runningPod returns the operator's pod once it is ready.
func (op *operator) runningPod(ctx context.Context) (*corev1.Pod, error) {
	pods, err := op.listPods(ctx)
	if err != nil {
		return nil, err
	}
	for i := range pods {
		if checkPodReady(&pods[i]) == nil {
			return &pods[i], nil
		}
	}
	return nil, fmt.Errorf("none of %d pods is ready", len(pods))
}

func (op *operator) listPods(ctx context.Context) ([]corev1.Pod, error) {
	list := &corev1.PodList{}
	err := testEnv.List(ctx, list, client.InNamespace(op.namespace.name), client.MatchingLabels{
		"app.kubernetes.io/name": "quorate", "app.kubernetes.io/component": "operator",
	})
	return list.Items, err
}

// uninstall deletes the operator and its RBAC objects.
func (op *operator) uninstall() {
	op.t.Helper()
	for _, o := range slices.Backward(op.objects) {
		if err := testEnv.Delete(callContext(op.t), o, client.PropagationPolicy("Foreground")); client.IgnoreNotFound(err) != nil {
			op.t.Fatalf("uninstall %T %s: %v", o, o.GetName(), err)
		}
	}
	for _, o := range op.objects {
		op.waitForDeletion(o)
	}
}
