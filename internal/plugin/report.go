package plugin

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (k *kube) reportCommand() *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use:   "report [NAME]",
		Short: "Collect diagnostics for troubleshooting into one archive",
		Long: `Collect diagnostics for troubleshooting into one archive: the cluster's objects and their conditions, Events, logs and
member status. The archive contains no Secrets, no environment variable values and no etcd keys. It does contain node
names, image names and addresses, so review it before you share it.`,
		Example:           `  kubectl quorate report demo`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			name := "quorate-" + dated(c.Name, time.Now(), 1)
			if file == "-" {
				return k.report(ctx, c, name, k.Out)
			}
			if file == "" {
				file = name + ".tar.gz"
			}
			var packed bytes.Buffer
			if err := k.report(ctx, c, name, &packed); err != nil {
				return err
			}
			if err := os.WriteFile(file, packed.Bytes(), 0o600); err != nil {
				return err
			}
			fmt.Fprintf(k.Out, "Wrote %s with diagnostics for %s. Review it before you share it.\n", file, c.Name)
			return nil
		}),
	}
	cmd.Flags().StringVarP(&file, "output", "o", "", "file to write, or - for stdout")
	return cmd
}

// reported are the kinds whose objects belong to a cluster, by its label or by its name.
var reported = []schema.GroupVersionResource{
	v1alpha1.GroupVersion.WithResource("etcdclusters"),
	v1alpha1.GroupVersion.WithResource("etcdbackups"),
	v1alpha1.GroupVersion.WithResource("etcdbackupschedules"),
	v1alpha1.GroupVersion.WithResource("etcdrestores"),
	{Version: "v1", Resource: "pods"},
	{Version: "v1", Resource: "persistentvolumeclaims"},
	{Version: "v1", Resource: "services"},
	{Group: "apps", Version: "v1", Resource: "statefulsets"},
	{Group: "batch", Version: "v1", Resource: "jobs"},
	{Group: "policy", Version: "v1", Resource: "poddisruptionbudgets"},
	{Group: "networking.k8s.io", Version: "v1", Resource: "networkpolicies"},
	{Group: "discovery.k8s.io", Version: "v1", Resource: "endpointslices"},
	{Version: "v1", Resource: "resourcequotas"},
	{Version: "v1", Resource: "events"},
}

// report writes the archive. What could not be read is named in it.
func (k *kube) report(ctx context.Context, c *v1alpha1.EtcdCluster, name string, out io.Writer) error {
	objects, err := dynamic.NewForConfig(k.config)
	if err != nil {
		return err
	}
	a := newArchive(name, out)
	var pods []corev1.Pod
	for _, kind := range reported {
		list, err := objects.Resource(kind).Namespace(c.Namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			a.lacks(kind.Resource, err)
			continue
		}
		list.Items = slices.DeleteFunc(list.Items, func(o unstructured.Unstructured) bool { return !concerns(c.Name, kind.Resource, o) })
		for i, o := range list.Items {
			list.Items[i].Object = withoutValues(o.Object).(map[string]any)
			if kind.Resource == "pods" {
				var pod corev1.Pod
				if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &pod); err != nil {
					return err
				}
				pods = append(pods, pod)
			}
		}
		text, err := yaml.Marshal(list.Items)
		if err != nil {
			return err
		}
		a.add("objects/"+kind.Resource+".yaml", text)
	}
	k.reportState(ctx, c, a)
	for _, pod := range pods {
		k.reportLogs(ctx, &pod, a)
	}
	k.reportOperator(ctx, c, a)
	return a.close()
}

// concerns reports whether an object of the namespace has to do with the cluster.
func concerns(cluster, resource string, o unstructured.Unstructured) bool {
	if o.GetLabels()[v1alpha1.LabelCluster] == cluster || resource == "resourcequotas" {
		return true
	}
	of, _, _ := unstructured.NestedString(o.Object, "spec", "clusterName")
	about, _, _ := unstructured.NestedString(o.Object, "involvedObject", "name")
	for _, name := range []string{of, about} {
		if name == cluster || strings.HasPrefix(name, cluster+"-") || strings.HasSuffix(name, "-"+cluster) || strings.Contains(name, "-"+cluster+"-") {
			return true
		}
	}
	return resource == "etcdclusters" && o.GetName() == cluster
}

// reportState adds what `status` shows.
func (k *kube) reportState(ctx context.Context, c *v1alpha1.EtcdCluster, a *archive) {
	s := summarize(c)
	if err := k.askMembers(ctx, c, &s); err != nil {
		s.Unasked = err.Error()
		a.lacks("etcd status", err)
	}
	s.NextBackup = k.nextBackup(ctx, c)
	var text bytes.Buffer
	s.print(&text)
	a.add("status.txt", text.Bytes())
}

// logLimit is more than people read of one pod.
const logLimit = 4 << 20

func (k *kube) reportLogs(ctx context.Context, pod *corev1.Pod, a *archive) {
	for _, previous := range []bool{false, true} {
		text, err := k.podLog(ctx, pod, corev1.PodLogOptions{Timestamps: true, Previous: previous, LimitBytes: new(int64(logLimit)), TailLines: new(int64(20000))})
		switch {
		case err == nil && previous:
			a.add("logs/"+pod.Name+".previous.log", text)
		case err == nil:
			a.add("logs/"+pod.Name+".log", text)
		case !previous: // most containers never crashed
			a.lacks("the log of "+pod.Name, err)
		}
	}
}

// reportOperator adds what the operator wrote of this cluster. It serves others, too, whose lines are left out.
func (k *kube) reportOperator(ctx context.Context, c *v1alpha1.EtcdCluster, a *archive) {
	namespace, name, _ := strings.Cut(c.Status.Operator, "/")
	if name == "" {
		return
	}
	pods, err := k.clientset.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=quorate"})
	if err != nil {
		a.lacks("the operator's log", err)
		return
	}
	for _, p := range pods.Items {
		text, err := k.podLog(ctx, &p, corev1.PodLogOptions{TailLines: new(int64(50000))})
		if err != nil {
			a.lacks("the operator's log", err)
			continue
		}
		var own bytes.Buffer
		for line := range bytes.Lines(text) {
			if bytes.Contains(line, []byte(`"`+c.Namespace+`"`)) && bytes.Contains(line, []byte(`"`+c.Name+`"`)) {
				own.Write(line)
			}
		}
		a.add("logs/operator-"+p.Name+".log", own.Bytes())
	}
}

const leftOut = "(left out)"

// withoutValues returns a part of an object without what may be secret: the values of environment variables, and
// annotations that repeat them. References to Secrets stay: they are names.
func withoutValues(part any) any {
	switch part := part.(type) {
	case []any:
		clean := make([]any, len(part))
		for i, p := range part {
			clean[i] = withoutValues(p)
		}
		return clean
	case map[string]any:
		clean := make(map[string]any, len(part))
		for key, value := range part {
			switch key {
			case "managedFields":
				continue
			case corev1.LastAppliedConfigAnnotation, inputs:
				clean[key] = leftOut
			case "env":
				clean[key] = withoutEnvironment(value)
			default:
				clean[key] = withoutValues(value)
			}
		}
		return clean
	default:
		return part
	}
}

func withoutEnvironment(variables any) any {
	list, ok := variables.([]any)
	if !ok {
		return leftOut
	}
	clean := make([]any, len(list))
	for i, v := range list {
		variable, _ := withoutValues(v).(map[string]any)
		if _, ok := variable["value"]; ok {
			variable["value"] = leftOut
		}
		clean[i] = variable
	}
	return clean
}
