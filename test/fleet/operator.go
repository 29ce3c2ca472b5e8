package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"
)

const (
	// OperatorNamespace is the namespace of all operators.
	OperatorNamespace = "quorate-system"
	// DefaultOperator is the name of the operator that manages seeded clusters.
	DefaultOperator = "quorate-operator"

	memberImage   = "ghcr.io/quorate/member:fleet-etcd{version}"
	clusterDomain = "cluster.local"
)

// OperatorOptions describes an operator process. Only Binary and LogFile are required.
type OperatorOptions struct {
	Binary, LogFile, Name string
	Args, Env             []string
}

// Operator is an operator process.
type Operator struct {
	*Proxy
	// ID is the operator's value of status.operator.
	ID      string
	LogFile string

	fleet  *Fleet
	cmd    *exec.Cmd
	exited chan struct{}
}

// authorizeOperators gives the operators' service account the rules of config/rbac, for any namespace and Lease name.
// Its requests thus also have the same priority in the API server as in production.
func (f *Fleet) authorizeOperators(ctx context.Context, root string) error {
	role := &rbacv1.ClusterRole{Name: DefaultOperator}
	for _, file := range []string{"role.yaml", "read_role.yaml", "lease_role.yaml"} {
		var part rbacv1.ClusterRole
		content, err := os.ReadFile(filepath.Join(root, "config", "rbac", "operator", file))
		if err := errors.Join(err, yaml.Unmarshal(content, &part)); err != nil {
			return err
		}
		for _, rule := range part.Rules {
			rule.ResourceNames = nil
			role.Rules = append(role.Rules, rule)
		}
	}
	user := envtest.User{Name: "system:serviceaccount:" + OperatorNamespace + ":" + DefaultOperator, Groups: []string{"system:serviceaccounts"}}
	authenticated, err := f.env.AddUser(user, nil)
	if err != nil {
		return err
	}
	f.operatorConfig = authenticated.Config()
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: role.ObjectMeta, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: role.Name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user.Name}},
	}
	namespace := &corev1.Namespace{Name: OperatorNamespace}
	return errors.Join(f.Client.Create(ctx, namespace), f.Client.Create(ctx, role), f.Client.Create(ctx, binding))
}

// StartOperator starts an operator with leader election. It inherits no environment, such as GOGC.
func (f *Fleet) StartOperator(options OperatorOptions) (*Operator, error) {
	logFile, err := os.Create(options.LogFile)
	if err != nil {
		return nil, err
	}
	defer logFile.Close()
	proxy, err := startProxy(f.operatorConfig)
	if err != nil {
		return nil, err
	}
	name, kubeconfig := cmp.Or(options.Name, DefaultOperator), options.LogFile+".kubeconfig"
	cmd := exec.Command(options.Binary, append([]string{
		"--leader-elect", "--namespace=" + OperatorNamespace, "--name=" + name, "--member-image=" + memberImage, "--cluster-domain=" + clusterDomain,
		"--health-probe-bind-address=0", "--metrics-secure=false", "--metrics-bind-address=" + f.metricsAddress(proxy),
	}, options.Args...)...)
	cmd.Env = append([]string{"KUBECONFIG=" + kubeconfig}, options.Env...)
	cmd.Stdout, cmd.Stderr = logFile, logFile
	if err = proxy.writeKubeconfig(kubeconfig); err == nil {
		err = cmd.Start()
	}
	if err != nil {
		proxy.server.Close()
		return nil, err
	}
	o := &Operator{Proxy: proxy, ID: OperatorNamespace + "/" + name, LogFile: options.LogFile, fleet: f, cmd: cmd, exited: make(chan struct{})}
	go func() {
		_ = cmd.Wait()
		_ = os.Remove(kubeconfig)
		close(o.exited)
	}()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.operators[o] = true
	return o, nil
}

func (f *Fleet) listOperators() []*Operator {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Keys(f.operators))
}

// ExitError returns nil while the process is running.
func (o *Operator) ExitError() error {
	select {
	case <-o.exited:
		return fmt.Errorf("operator %s has ended with %s; see %s", o.ID, o.cmd.ProcessState, o.LogFile)
	default:
		return nil
	}
}

// Stop terminates the process as the kubelet would. It may be called repeatedly.
func (o *Operator) Stop() {
	o.fleet.mu.Lock()
	delete(o.fleet.operators, o)
	o.fleet.mu.Unlock()
	_ = o.cmd.Process.Signal(syscall.SIGTERM)
	kill := time.AfterFunc(15*time.Second, func() { _ = o.cmd.Process.Kill() })
	defer kill.Stop()
	<-o.exited
	o.server.CloseClientConnections()
	o.server.Close()
}
