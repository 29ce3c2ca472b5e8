package session

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/net/http/httpproxy"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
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
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
)

// Session holds the I/O streams and Kubernetes clients of one plugin invocation. The clients, the REST config and the
// namespace are unset until LoadConfig is called.
type Session struct {
	genericiooptions.IOStreams
	client.Client
	flags      *genericclioptions.ConfigFlags
	RESTConfig *rest.Config
	Clientset  kubernetes.Interface
	Namespace  string
	// EtcdUser and EtcdPasswordFile are the values of --etcd-user and --etcd-password-file.
	EtcdUser, EtcdPasswordFile string
	// GracePeriod, unless it is zero, replaces defaultGracePeriod.
	GracePeriod time.Duration
	// DialPod, unless it is nil, replaces the port-forward to POD:PORT.
	DialPod func(ctx context.Context, address string) (net.Conn, error)

	console *console
}

// New returns a Session that has not loaded its configuration yet.
func New(streams genericiooptions.IOStreams) *Session {
	return &Session{IOStreams: streams, flags: genericclioptions.NewConfigFlags(true), console: &console{lastLineAt: time.Now()}}
}

// LoadConfig creates the clients from the flags and the kubeconfig. It sends no request.
func (s *Session) LoadConfig() error {
	loader := s.flags.ToRawKubeConfigLoader()
	var err error
	if s.Namespace, _, err = loader.Namespace(); err != nil {
		return fmt.Errorf("read the kubeconfig: %w", err)
	}
	if s.RESTConfig, err = s.flags.ToRESTConfig(); err != nil {
		return fmt.Errorf("read the kubeconfig: %w", err)
	}
	s.RESTConfig.QPS, s.RESTConfig.Burst = 500, 1000 // Generous limits are safe for one interactive user.
	s.RESTConfig.WarningHandler = rest.NoWarnings{}
	if s.RESTConfig.Proxy == nil {
		// This matches the default, but avoids http.ProxyFromEnvironment. That function caches the environment on its
		// first call, which the etcdctl command must make to install its own proxy.
		proxy := httpproxy.FromEnvironment().ProxyFunc()
		s.RESTConfig.Proxy = func(r *http.Request) (*url.URL, error) { return proxy(r.URL) }
	}
	if s.Clientset, err = kubernetes.NewForConfig(s.RESTConfig); err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	if err := errors.Join(kscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return err
	}
	s.Client, err = client.New(s.RESTConfig, client.Options{Scheme: scheme, Mapper: newRESTMapper()})
	return err
}

// ForContext returns a session for a namespace in another context of the same kubeconfig. An empty name keeps the connection.
func (s *Session) ForContext(name, namespace string) (*Session, error) {
	if name == "" {
		other := *s
		other.Namespace = namespace
		return &other, nil
	}
	other := New(s.IOStreams)
	other.flags.KubeConfig, other.flags.Context, other.flags.Namespace = s.flags.KubeConfig, &name, &namespace
	return other, other.LoadConfig()
}

// Server returns the address of the API server, or "" if the configuration is not loaded.
func (s *Session) Server() string {
	if s.RESTConfig == nil {
		return ""
	}
	return s.RESTConfig.Host
}

// newRESTMapper returns a static mapper for all kinds that the plugin uses, which avoids API discovery.
func newRESTMapper() meta.RESTMapper {
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{v1alpha1.GroupVersion, corev1.SchemeGroupVersion})
	for _, kind := range []string{
		v1alpha1.KindEtcdCluster, v1alpha1.KindEtcdBackup, v1alpha1.KindEtcdBackupSchedule, v1alpha1.KindEtcdBackupStore,
		v1alpha1.KindEtcdRestore, v1alpha1.KindEtcdUser,
	} {
		mapper.Add(v1alpha1.GroupVersion.WithKind(kind), meta.RESTScopeNamespace)
	}
	for _, kind := range []string{"Endpoints", "LimitRange", "Pod", "PersistentVolumeClaim", "ResourceQuota", "Secret", "Service"} {
		mapper.Add(corev1.SchemeGroupVersion.WithKind(kind), meta.RESTScopeNamespace)
	}
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Node"), meta.RESTScopeRoot)
	mapper.Add(appsv1.SchemeGroupVersion.WithKind("StatefulSet"), meta.RESTScopeNamespace)
	mapper.Add(appsv1.SchemeGroupVersion.WithKind("Deployment"), meta.RESTScopeNamespace)
	mapper.Add(batchv1.SchemeGroupVersion.WithKind("Job"), meta.RESTScopeNamespace)
	mapper.Add(discoveryv1.SchemeGroupVersion.WithKind("EndpointSlice"), meta.RESTScopeNamespace)
	mapper.Add(networkingv1.SchemeGroupVersion.WithKind("NetworkPolicy"), meta.RESTScopeNamespace)
	mapper.Add(policyv1.SchemeGroupVersion.WithKind("Eviction"), meta.RESTScopeNamespace)
	return mapper
}

// RunE returns a cobra RunE function that calls LoadConfig and then run.
func (s *Session) RunE(run func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		if err := s.LoadConfig(); err != nil {
			return err
		}
		return run(cmd.Context(), args)
	}
}

// RunEWithCluster is like RunE, and also passes the result of GetCluster to run.
func (s *Session) RunEWithCluster(run func(ctx context.Context, c *v1alpha1.EtcdCluster, args []string) error) func(*cobra.Command, []string) error {
	return s.RunE(func(ctx context.Context, args []string) error {
		c, err := s.GetCluster(ctx, args)
		if err != nil {
			return err
		}
		return run(ctx, c, args)
	})
}

// AddConnectionFlags registers kubectl's connection flags, and hides all but the common ones from --help.
func (s *Session) AddConnectionFlags(root *cobra.Command) {
	flags := root.PersistentFlags()
	s.flags.AddFlags(flags)
	flags.VisitAll(func(f *pflag.Flag) {
		f.Hidden = !slices.Contains([]string{"as", "context", "kubeconfig", "namespace"}, f.Name)
	})
	flags.Lookup("as").Usage = "user to impersonate"
	flags.Lookup("namespace").Usage = "namespace of the etcd cluster; defaults to the namespace of the context"
	flags.Lookup("context").Usage = "kubeconfig context to use"
	flags.Lookup("kubeconfig").Usage = "path to the kubeconfig file"
	_ = root.RegisterFlagCompletionFunc("context", s.CompleteWith(s.contextNames))
	_ = root.RegisterFlagCompletionFunc("namespace", s.CompleteWith(s.namespaceNames))
}

// MaxArgs is like cobra.MaximumNArgs, but returns a usage error.
func MaxArgs(n int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > n {
			return exit.UsageErrorf("unexpected argument %q. Usage: %s", args[n], cmd.UseLine())
		}
		return nil
	}
}

// TargetFlags returns the flags to repeat in suggested commands.
func (s *Session) TargetFlags() (flags output.TargetFlags) {
	if f := s.flags; f != nil {
		flags.Connection = output.FormatFlag("--kubeconfig", *f.KubeConfig) + output.FormatFlag("--context", *f.Context) +
			output.FormatFlag("--cluster", *f.ClusterName) + output.FormatFlag("--server", *f.APIServer) +
			output.FormatFlag("--user", *f.AuthInfoName) + output.FormatFlag("--as", *f.Impersonate)
		flags.Namespace = *f.Namespace
	}
	return flags
}
