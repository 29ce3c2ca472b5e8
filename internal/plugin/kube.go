package plugin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/net/http/httpproxy"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/kubernetes"
	kscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// kube holds the I/O streams and Kubernetes clients of one plugin invocation. The clients, the REST config and the
// namespace are unset until loadConfig is called.
type kube struct {
	genericiooptions.IOStreams
	client.Client
	flags     *genericclioptions.ConfigFlags
	config    *rest.Config
	clientset kubernetes.Interface
	namespace string
}

// loadConfig creates the clients from the flags and the kubeconfig. It sends no request.
func (k *kube) loadConfig() error {
	loader := k.flags.ToRawKubeConfigLoader()
	var err error
	if k.namespace, _, err = loader.Namespace(); err != nil {
		return fmt.Errorf("read the kubeconfig: %w", err)
	}
	if k.config, err = k.flags.ToRESTConfig(); err != nil {
		return fmt.Errorf("read the kubeconfig: %w", err)
	}
	k.config.QPS, k.config.Burst = 50, 100 // Generous limits are safe for one interactive user.
	k.config.WarningHandler = rest.NoWarnings{}
	if k.config.Proxy == nil {
		// This matches the default, but avoids http.ProxyFromEnvironment. That function caches the environment on its
		// first call, which the etcdctl command must make to install its own proxy.
		proxy := httpproxy.FromEnvironment().ProxyFunc()
		k.config.Proxy = func(r *http.Request) (*url.URL, error) { return proxy(r.URL) }
	}
	if k.clientset, err = kubernetes.NewForConfig(k.config); err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	if err := errors.Join(kscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return err
	}
	k.Client, err = client.New(k.config, client.Options{Scheme: scheme, Mapper: newRESTMapper()})
	return err
}

// newRESTMapper returns a static mapper for all kinds that the plugin uses, which avoids API discovery.
func newRESTMapper() meta.RESTMapper {
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{v1alpha1.GroupVersion, corev1.SchemeGroupVersion})
	for _, kind := range []string{v1alpha1.KindEtcdCluster, v1alpha1.KindEtcdBackup, v1alpha1.KindEtcdBackupSchedule, v1alpha1.KindEtcdRestore} {
		mapper.Add(v1alpha1.GroupVersion.WithKind(kind), meta.RESTScopeNamespace)
	}
	for _, kind := range []string{"LimitRange", "Pod", "PersistentVolumeClaim", "ResourceQuota", "Secret", "Service"} {
		mapper.Add(corev1.SchemeGroupVersion.WithKind(kind), meta.RESTScopeNamespace)
	}
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Node"), meta.RESTScopeRoot)
	mapper.Add(appsv1.SchemeGroupVersion.WithKind("StatefulSet"), meta.RESTScopeNamespace)
	mapper.Add(policyv1.SchemeGroupVersion.WithKind("Eviction"), meta.RESTScopeNamespace)
	return mapper
}

// runE returns a cobra RunE function that calls loadConfig and then run.
func (k *kube) runE(run func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		if err := k.loadConfig(); err != nil {
			return err
		}
		return run(cmd.Context(), args)
	}
}

// runEWithCluster is like runE, and also passes the result of getCluster to run.
func (k *kube) runEWithCluster(run func(ctx context.Context, c *v1alpha1.EtcdCluster, args []string) error) func(*cobra.Command, []string) error {
	return k.runE(func(ctx context.Context, args []string) error {
		c, err := k.getCluster(ctx, args)
		if err != nil {
			return err
		}
		return run(ctx, c, args)
	})
}

// formatError returns the text of an error for the user, with advice for common errors from the API server.
func formatError(err error) string {
	text := strings.TrimSuffix(err.Error(), ".")
	var urlErr *url.Error
	switch {
	case apierrors.IsForbidden(err), strings.Contains(text, "is forbidden: User"):
		return text + ".\nYou do not have this permission. " + docsURL("kubectl-quorate.md") +
			" lists the permissions that each command needs. Ask your cluster administrator for them."
	case apierrors.IsUnauthorized(err):
		return text + ".\nThe API server rejected your credentials. Log in again, or check the user in `kubectl config view --minify`."
	case meta.IsNoMatchError(err), strings.Contains(text, "could not find the requested resource"):
		return "Quorate is not installed in this Kubernetes cluster: the EtcdCluster resource type was not found. " +
			"Check `kubectl config current-context`, or see " + docsURL("install.md") + " to install it."
	case errors.As(err, &urlErr):
		return text + ".\nCannot reach the API server. Check its address: kubectl config view --minify"
	case trailingCommand(text) != "": // A period would be copied together with the command.
		return text
	}
	return text + "."
}
