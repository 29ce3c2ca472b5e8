package inspect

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
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewReportCommand returns the command `kubectl quorate report`.
func NewReportCommand(sess *session.Session) *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use:   "report [NAME]",
		Short: "Collect diagnostics for troubleshooting into one archive",
		Long: `Collect diagnostics for troubleshooting into one archive: the cluster's objects and their conditions, Events, logs and
member status. The archive contains no Secrets, no environment variable values and no etcd keys. It does contain node
names, image names, addresses, user names and the prefixes in your objects, so review it before you share it.
For an external etcd, NAME is external.SECRETNAME.`,
		Example:           `  kubectl quorate report demo`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			c, err := sess.GetSource(ctx, args)
			if err != nil {
				return err
			}
			name := "quorate-" + session.TimestampedName(c.Name, time.Now(), 1)
			if file == "-" {
				return writeReport(ctx, sess, c, name, sess.Out)
			}
			if file == "" {
				file = name + ".tar.gz"
			}
			var compressed bytes.Buffer
			if err := writeReport(ctx, sess, c, name, &compressed); err != nil {
				return err
			}
			if err := os.WriteFile(file, compressed.Bytes(), 0o600); err != nil {
				return err
			}
			fmt.Fprintf(sess.Out, "Wrote %s with diagnostics for %s. Review it before you share it.\n", file, c.Name)
			return nil
		}),
	}
	output.AddFileFlag(cmd, &file, "`file` to write, or - for stdout")
	return cmd
}

// reportedResources lists the resources that are searched for objects related to the cluster. Owners precede their dependents.
var reportedResources = []schema.GroupVersionResource{
	v1alpha1.GroupVersion.WithResource("etcdclusters"),
	v1alpha1.GroupVersion.WithResource("etcdbackups"),
	v1alpha1.GroupVersion.WithResource("etcdbackupschedules"),
	v1alpha1.GroupVersion.WithResource("etcdbackupstores"),
	v1alpha1.GroupVersion.WithResource("etcdrestores"),
	v1alpha1.GroupVersion.WithResource("etcdusers"),
	{Group: "batch", Version: "v1", Resource: "jobs"},
	{Version: "v1", Resource: "pods"},
	{Version: "v1", Resource: "persistentvolumeclaims"},
	{Version: "v1", Resource: "services"},
	{Group: "apps", Version: "v1", Resource: "statefulsets"},
	{Group: "policy", Version: "v1", Resource: "poddisruptionbudgets"},
	{Group: "networking.k8s.io", Version: "v1", Resource: "networkpolicies"},
	{Group: "discovery.k8s.io", Version: "v1", Resource: "endpointslices"},
	{Version: "v1", Resource: "resourcequotas"},
	{Version: "v1", Resource: "events"},
}

// writeReport writes the archive to out. Items that cannot be read are listed in its file missing.txt.
func writeReport(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, name string, out io.Writer) error {
	dynamicClient, err := dynamic.NewForConfig(sess.RESTConfig)
	if err != nil {
		return err
	}
	a := newArchive(name, out)
	var pods []corev1.Pod
	reported := reportedUIDs{}
	for _, gvr := range reportedResources {
		list, err := dynamicClient.Resource(gvr).Namespace(c.Namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			a.recordMissing(gvr.Resource, err)
			continue
		}
		list.Items = slices.DeleteFunc(list.Items, func(o unstructured.Unstructured) bool { return !reported.addIfRelated(c.Name, gvr.Resource, o) })
		for i, o := range list.Items {
			list.Items[i].Object = redact(o.Object).(map[string]any)
			if gvr.Resource == "pods" {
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
		a.add("objects/"+gvr.Resource+".yaml", text)
	}
	collectStatus(ctx, sess, c, a)
	for _, pod := range pods {
		collectPodLogs(ctx, sess, &pod, a)
	}
	collectOperatorLogs(ctx, sess, c, a)
	return a.close()
}

// reportedUIDs holds the UIDs of the objects in a report.
type reportedUIDs map[string]bool

// addIfRelated adds an object that is related to the cluster or belongs to a reported object, and reports whether it did. Every
// store counts, because a cluster may name the wrong one.
func (r reportedUIDs) addIfRelated(cluster, resource string, o unstructured.Unstructured) bool {
	involved, _, _ := unstructured.NestedString(o.Object, "involvedObject", "uid")
	secret, _, _ := unstructured.NestedString(o.Object, "spec", "external", "secretName")
	related := isRelatedToCluster(cluster, resource, o) || resource == "etcdbackupstores" || v1alpha1.ExternalSourcePrefix+secret == cluster ||
		r[involved] || slices.ContainsFunc(o.GetOwnerReferences(), func(owner metav1.OwnerReference) bool { return r[string(owner.UID)] })
	r[string(o.GetUID())] = related
	return related
}

// isRelatedToCluster reports whether an object in the namespace is relevant to the cluster, by its label or by name.
func isRelatedToCluster(cluster, resource string, o unstructured.Unstructured) bool {
	if o.GetLabels()[v1alpha1.LabelCluster] == cluster || resource == "resourcequotas" {
		return true
	}
	specClusterName, _, _ := unstructured.NestedString(o.Object, "spec", "clusterName")
	involvedName, _, _ := unstructured.NestedString(o.Object, "involvedObject", "name")
	for _, name := range []string{specClusterName, involvedName} {
		if name == cluster || strings.HasPrefix(name, cluster+"-") || strings.HasSuffix(name, "-"+cluster) || strings.Contains(name, "-"+cluster+"-") {
			return true
		}
	}
	return resource == "etcdclusters" && o.GetName() == cluster
}

// collectStatus adds the output of the status command to the archive.
func collectStatus(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, a *archive) {
	var text bytes.Buffer
	if session.IsExternal(c.Name) {
		if err := showExternal(ctx, sess, &text, c.Name, output.Text); err != nil {
			a.recordMissing("the status", err)
		}
		a.add("status.txt", text.Bytes())
		return
	}
	s, err := observeCluster(ctx, sess, c)
	if err != nil {
		a.recordMissing("etcd status", err)
	}
	s.complete(sess.TargetFlags()) // The stores have the flags already, and their advice must equal that of the backups.
	s.print(&text)
	a.add("status.txt", text.Bytes())
}

// maxLogBytes limits the size of each pod log in the archive.
const maxLogBytes = 4 << 20

func collectPodLogs(ctx context.Context, sess *session.Session, pod *corev1.Pod, a *archive) {
	for _, previous := range []bool{false, true} {
		text, err := sess.ReadPodLog(ctx, pod, corev1.PodLogOptions{
			Timestamps: true,
			Previous:   previous,
			LimitBytes: new(int64(maxLogBytes)),
			TailLines:  new(int64(20000)),
		})
		switch {
		case err == nil && previous:
			a.add("logs/"+pod.Name+".previous.log", redactLog(text))
		case err == nil:
			a.add("logs/"+pod.Name+".log", redactLog(text))
		case !previous: // Most containers have never restarted, and so have no previous log.
			a.recordMissing("the log of "+pod.Name, err)
		}
	}
}

// collectOperatorLogs adds the operator's log lines about this cluster. Lines about other clusters are omitted.
func collectOperatorLogs(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, a *archive) {
	namespace, name, _ := strings.Cut(c.Status.Operator, "/")
	if name == "" {
		return
	}
	pods, err := sess.Clientset.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=quorate"})
	if err != nil {
		a.recordMissing("the operator's log", err)
		return
	}
	for _, p := range pods.Items {
		text, err := sess.ReadPodLog(ctx, &p, corev1.PodLogOptions{TailLines: new(int64(50000))})
		if err != nil {
			a.recordMissing("the operator's log", err)
			continue
		}
		var matchingLines bytes.Buffer
		for line := range bytes.Lines(text) {
			if bytes.Contains(line, []byte(`"`+c.Namespace+`"`)) && bytes.Contains(line, []byte(`"`+c.Name+`"`)) {
				matchingLines.Write(line)
			}
		}
		a.add("logs/operator-"+p.Name+".log", matchingLines.Bytes())
	}
}

const redactedValue = "(left out)"

// redact returns a copy of an unstructured value without possible secrets: the values of environment variables, and
// the annotations that repeat them. References to Secrets are kept, because they contain only names.
func redact(part any) any {
	switch part := part.(type) {
	case []any:
		redacted := make([]any, len(part))
		for i, p := range part {
			redacted[i] = redact(p)
		}
		return redacted
	case map[string]any:
		redacted := make(map[string]any, len(part))
		for key, value := range part {
			switch key {
			case "managedFields":
				continue
			case corev1.LastAppliedConfigAnnotation, etcdcluster.InputsAnnotation:
				redacted[key] = redactedValue
			case "env":
				redacted[key] = redactEnv(value)
			default:
				redacted[key] = redact(value)
			}
		}
		return redacted
	default:
		return part
	}
}

func redactEnv(variables any) any {
	list, ok := variables.([]any)
	if !ok {
		return redactedValue
	}
	redacted := make([]any, len(list))
	for i, v := range list {
		variable, _ := redact(v).(map[string]any)
		if _, ok := variable["value"]; ok {
			variable["value"] = redactedValue
		}
		redacted[i] = variable
	}
	return redacted
}
