package embedded

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/network"
)

var errNoImage = errors.New("the embedded Kubernetes cannot pull images")

// buildCommand returns the process that runs in place of a container. The process is killed when ctx is done.
func (w *podWorker) buildCommand(ctx context.Context, c *corev1.Container) (*exec.Cmd, error) {
	image := path.Base(c.Image)
	binary := w.nodes.layout.Bin(filepath.Join("images", image))
	if _, err := os.Stat(binary); err != nil {
		if _, version, ok := strings.Cut(image, "-etcd"); ok && strings.HasPrefix(image, "member:") {
			return nil, fmt.Errorf("%w; build this one with: make embedded-member ETCD_VERSION=%s", errNoImage, version)
		}
		return nil, fmt.Errorf("%w, and runs only Quorate's programs; for %s use: make demo CLUSTER=kind", errNoImage, c.Image)
	}
	if w.ip == "" {
		return nil, errors.New("all pod addresses are in use; delete finished pods, and then this one")
	}
	env, err := w.environment(c)
	if err != nil {
		return nil, err
	}
	mounts := map[string]string{c.TerminationMessagePath: w.terminationLog(c.Name)}
	for _, m := range c.VolumeMounts {
		mounts[path.Clean(m.MountPath)] = filepath.Join(w.mountedPath(m.Name), m.SubPath)
	}
	cmd := exec.CommandContext(ctx, binary)
	cmd.Dir = w.dir
	for _, arg := range w.withDefaultFlags(image, slices.Concat(c.Command[min(1, len(c.Command)):], c.Args)) {
		cmd.Args = append(cmd.Args, rewriteArgument(expandVariables(arg, env), w.ip, mounts))
	}
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd, nil
}

// withDefaultFlags adds the flags whose default values assume a container, so that rewriteArgument can translate them.
func (w *podWorker) withDefaultFlags(image string, args []string) []string {
	switch name, _, _ := strings.Cut(image, ":"); {
	case name == "operator":
		return slices.Insert(args, 0, "--metrics-bind-address=:8443", "--health-probe-bind-address=:8081", "--cluster-domain="+w.nodes.cluster.Domain)
	case name == "member" && len(args) > 0 && args[0] == "run":
		return append(args, "--listen="+w.ip)
	case name == "backup" && len(args) == 1 && strings.HasPrefix(args[0], "{"): // Port-forwards arrive at the pod's address.
		return []string{`{"listen":":2383",` + args[0][1:]}
	case name == "load" || name == "e2e-client":
		return slices.Insert(args, 0, "--tls=/tls")
	}
	return args
}

// jsonLocation matches a JSON string that is a path, a file URL or a listen address.
var jsonLocation = regexp.MustCompile(`"(/[^"\\]*|file://[^"\\]*|:\d+)"`)

// rewriteArgument translates an argument, the value of a flag, or the strings of a JSON object, from a container's view to the host's.
// A listen address :PORT gets the pod's IP address. A path or file URL below a key of mounts moves below that key's value.
func rewriteArgument(arg, ip string, mounts map[string]string) string {
	if strings.HasPrefix(arg, "{") {
		return jsonLocation.ReplaceAllStringFunc(arg, func(quoted string) string {
			return strconv.Quote(rewriteArgument(strings.Trim(quoted, `"`), ip, mounts))
		})
	}
	if flag, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(flag, "-") {
		return flag + "=" + rewriteArgument(value, ip, mounts)
	}
	if digits, ok := strings.CutPrefix(arg, ":"); ok {
		if port, err := strconv.ParseUint(digits, 10, 16); err == nil {
			return podAddress(ip, int32(port))
		}
	}
	if u, err := url.Parse(arg); err == nil && u.Scheme == "file" {
		u.Path = rewriteArgument(u.Path, ip, mounts)
		return u.String()
	}
	for dir := path.Clean(arg); path.IsAbs(dir) && dir != "/"; dir = path.Dir(dir) {
		if hostPath, ok := mounts[dir]; ok {
			return hostPath + strings.TrimPrefix(path.Clean(arg), dir)
		}
	}
	return arg
}

var variableReference = regexp.MustCompile(`\$\$|\$\([^)]*\)`)

// expandVariables follows Kubernetes: $(NAME) is replaced if NAME is defined, and $$ is an escaped $.
func expandVariables(text string, env map[string]string) string {
	return variableReference.ReplaceAllStringFunc(text, func(reference string) string {
		if reference == "$$" {
			return "$"
		}
		if value, ok := env[reference[2:len(reference)-1]]; ok {
			return value
		}
		return reference
	})
}

// environment returns a container's variables. Nothing is inherited, so that no pod uses the user's kubeconfig or cloud credentials.
func (w *podWorker) environment(c *corev1.Container) (map[string]string, error) {
	if len(c.EnvFrom) > 0 {
		return nil, errors.New("the embedded Kubernetes does not support envFrom; use env")
	}
	env := map[string]string{
		"HOSTNAME": w.pod().Name, "HOME": w.dir, "KUBECONFIG": w.kubeconfigPath(),
		"EMBEDDED_POD_IP": w.ip, "EMBEDDED_DNS": w.nodes.cluster.ControlPlaneAddress(network.LoopbackDNSPort).String(),
	}
	maps.Copy(env, config.ContainerEnvironment())
	for _, variable := range c.Env {
		value := expandVariables(variable.Value, env)
		if variable.ValueFrom != nil {
			var err error
			if value, err = w.resolveVariable(variable.ValueFrom); err != nil {
				return nil, fmt.Errorf("variable %s: %w", variable.Name, err)
			}
		}
		env[variable.Name] = value
	}
	return env, nil
}

func (w *podWorker) resolveVariable(source *corev1.EnvVarSource) (string, error) {
	lookUp := func(read func(string) (map[string][]byte, error), name, key string, optional *bool) (string, error) {
		values, _ := read(name)
		value, ok := values[key]
		if !ok && !ptr.Deref(optional, false) {
			return "", fmt.Errorf("key %s not found in %s", key, name)
		}
		return string(value), nil
	}
	switch secret, configMap := source.SecretKeyRef, source.ConfigMapKeyRef; {
	case secret != nil:
		return lookUp(w.readSecret, secret.Name, secret.Key, secret.Optional)
	case configMap != nil:
		return lookUp(w.readConfigMap, configMap.Name, configMap.Key, configMap.Optional)
	case source.FieldRef != nil:
		return w.podField(source.FieldRef.FieldPath), nil
	}
	return "", errors.New("the embedded Kubernetes supports only fieldRef, secretKeyRef and configMapKeyRef")
}

// podField evaluates a field path of the downward API.
func (w *podWorker) podField(fieldPath string) string {
	pod, hostIP := w.pod(), w.nodes.cluster.Plan().ControlPlaneIPs()[0].String()
	field, key, _ := strings.Cut(strings.TrimSuffix(fieldPath, "']"), "['")
	return map[string]string{
		"metadata.name": pod.Name, "metadata.namespace": pod.Namespace, "metadata.uid": string(pod.UID),
		"metadata.labels": pod.Labels[key], "metadata.annotations": pod.Annotations[key],
		"spec.nodeName": pod.Spec.NodeName, "spec.serviceAccountName": pod.Spec.ServiceAccountName,
		"status.podIP": w.ip, "status.podIPs": w.ip, "status.hostIP": hostIP, "status.hostIPs": hostIP,
	}[field]
}
