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

// kube is the Kubernetes that kubectl's own flags name, once connect has read them.
type kube struct {
	genericiooptions.IOStreams
	client.Client
	flags     *genericclioptions.ConfigFlags
	config    *rest.Config
	clientset kubernetes.Interface
	namespace string
}

// connect reads the flags and the kubeconfig. It speaks to nobody yet.
func (k *kube) connect() error {
	loader := k.flags.ToRawKubeConfigLoader()
	var err error
	if k.namespace, _, err = loader.Namespace(); err != nil {
		return fmt.Errorf("read the kubeconfig: %w", err)
	}
	if k.config, err = k.flags.ToRESTConfig(); err != nil {
		return fmt.Errorf("read the kubeconfig: %w", err)
	}
	k.config.QPS, k.config.Burst = 50, 100 // one person's
	k.config.WarningHandler = rest.NoWarnings{}
	if k.config.Proxy == nil {
		// As by default, but without a look at http.ProxyFromEnvironment, whose first answer stays: see etcdctl.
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
	k.Client, err = client.New(k.config, client.Options{Scheme: scheme, Mapper: resources()})
	return err
}

// resources are all that is asked for by kind. They are known, so nobody needs to ask the API server.
func resources() meta.RESTMapper {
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

// verb is what a command does once it is connected.
func (k *kube) verb(do func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		if err := k.connect(); err != nil {
			return err
		}
		return do(cmd.Context(), args)
	}
}

// onCluster is what a command does with the EtcdCluster that its arguments begin with.
func (k *kube) onCluster(do func(ctx context.Context, c *v1alpha1.EtcdCluster, args []string) error) func(*cobra.Command, []string) error {
	return k.verb(func(ctx context.Context, args []string) error {
		c, err := k.cluster(ctx, args)
		if err != nil {
			return err
		}
		return do(ctx, c, args)
	})
}

// explain adds to an error what the person can do about it.
func explain(err error) string {
	text := strings.TrimSuffix(err.Error(), ".")
	var unanswered *url.Error
	switch {
	case apierrors.IsForbidden(err), strings.Contains(text, "is forbidden: User"):
		return text + ".\nYou do not have this permission. docs/kubectl-quorate.md lists the permissions that each command needs. Ask your cluster administrator for them."
	case apierrors.IsUnauthorized(err):
		return text + ".\nThe API server rejected your credentials. Log in again, or check the user in `kubectl config view --minify`."
	case meta.IsNoMatchError(err), strings.Contains(text, "could not find the requested resource"):
		return "Quorate is not installed in this Kubernetes cluster: the EtcdCluster resource type was not found. Check `kubectl config current-context`, or see docs/install.md to install it."
	case errors.As(err, &unanswered):
		return text + ".\nCannot reach the API server. Check its address: kubectl config view --minify"
	case finalCommand(text) != "": // a full stop would be pasted with it
		return text
	}
	return text + "."
}
