//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// trackedKinds lists the kinds of objects that belong to a cluster.
var trackedKinds = []client.ObjectList{
	&v1alpha1.EtcdClusterList{}, &appsv1.StatefulSetList{}, &corev1.PodList{}, &corev1.PersistentVolumeClaimList{},
	&corev1.ServiceList{}, &corev1.SecretList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	&batchv1.JobList{}, &v1alpha1.EtcdBackupList{},
}

// normalizedState returns all objects of the cluster as lines of text, by object. Two clusters in equivalent states
// yield the same lines.
func (c *cluster) normalizedState() map[string][]string {
	c.t.Helper()
	var objects []client.Object
	for _, kind := range trackedKinds {
		list := kind.DeepCopyObject().(client.ObjectList)
		if err := testEnv.List(callContext(c.t), list, client.InNamespace(c.namespace.name)); err != nil {
			c.t.Fatalf("list %T: %v", list, err)
		}
		items, err := meta.ExtractList(list)
		if err != nil {
			c.t.Fatal(err)
		}
		for _, item := range items {
			objects = append(objects, item.(client.Object))
		}
	}
	return normalizeObjects(objects, c.namespace.name)
}

// checkJobsFinished returns an error while a Job's pod is running or terminating. The operator continues earlier, as
// soon as the pod's containers have exited.
func (c *cluster) checkJobsFinished() error {
	pods := &corev1.PodList{}
	if err := testEnv.List(callContext(c.t), pods, client.InNamespace(c.namespace.name), client.HasLabels{batchv1.JobNameLabel}); err != nil {
		return err
	}
	for _, p := range pods.Items {
		if p.DeletionTimestamp != nil || p.Status.Phase == corev1.PodRunning {
			return fmt.Errorf("pod %s has not ended", p.Name)
		}
	}
	return nil
}

// normalizeObjects renders objects as lines. Values that differ between runs are omitted or replaced by placeholders.
// The format is JSON, because YAML quotes only those IDs that look like numbers.
func normalizeObjects(items []client.Object, namespace string) map[string][]string {
	slices.SortStableFunc(items, func(a, b client.Object) int { return strings.Compare(kindAndName(a), kindAndName(b)) })
	var text strings.Builder
	for _, o := range items {
		part, err := json.MarshalIndent(stableFields(o), "", "  ")
		if err != nil {
			panic(err) // unreachable: the value was decoded from JSON
		}
		text.WriteString(objectSeparator + kindAndName(o) + "\n" + string(part) + "\n")
	}
	objects := map[string][]string{}
	for part := range strings.SplitSeq(replaceVolatileValues(strings.ReplaceAll(text.String(), namespace, "NAMESPACE")), objectSeparator) {
		name, content, _ := strings.Cut(part, "\n")
		objects[name] = strings.Split(content, "\n")
	}
	return objects
}

// objectSeparator precedes each object in the rendered text.
const objectSeparator = "--- "

// kindAndName returns a stable name for the object. A Job's pods have random names, so they are named after the Job.
func kindAndName(o client.Object) string {
	name := o.GetName()
	if job := o.GetLabels()[batchv1.JobNameLabel]; job != "" {
		name = "of " + job
	}
	return strings.TrimPrefix(fmt.Sprintf("%T", o), "*") + " " + name
}

// stableFields returns the fields of the object that must be equal in every run.
func stableFields(o client.Object) map[string]any {
	content := map[string]any{}
	encoded, err := json.Marshal(o)
	if err == nil {
		err = json.Unmarshal(encoded, &content)
	}
	if err != nil {
		panic(err) // unreachable: API objects can be encoded as JSON
	}
	deleteFields(content, "metadata", "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields", "generateName")
	deleteFields(nestedMap(content, "metadata"), "labels", "controller-revision-hash", "topology.kubernetes.io/region", "topology.kubernetes.io/zone")
	deleteFields(nestedMap(content, "metadata"), "annotations", "volume.kubernetes.io/selected-node")
	switch o := o.(type) {
	case *v1alpha1.EtcdCluster:
		deleteFields(content, "status", "leader", "clusterID", "recoveryPoint")
		deleteFields(nestedMap(content, "status"), "record", "intent", "joining")
		record := nestedMap(nestedMap(content, "status"), "record")
		if restore, ok := record["restore"].(map[string]any); ok {
			record["restore"] = map[string]any{"name": restore["name"], "epoch": restore["epoch"], "completed": restore["completionTime"] != nil}
		}
		members, _ := nestedMap(content, "status")["members"].([]any)
		for _, m := range members {
			if m := m.(map[string]any); m["role"] == string(v1alpha1.RoleLeader) {
				m["role"] = string(v1alpha1.RoleVoter)
			}
		}
	case *corev1.Pod:
		content["spec"] = stablePodFields(o)
		content["status"] = map[string]any{"phase": o.Status.Phase, "ready": checkPodReady(o) == nil}
		if o.Labels[batchv1.JobNameLabel] != "" {
			deleteFields(content, "", "metadata")
		}
	case *corev1.PersistentVolumeClaim:
		deleteFields(content, "spec", "volumeName")
	case *batchv1.Job:
		deleteFields(content, "", "spec")
		annotations := nestedMap(nestedMap(content, "metadata"), "annotations")
		delete(annotations, resource.AnnotationRepeated) // the operator cannot know whether a failed create took effect
		nestedMap(content, "metadata")["annotations"] = annotations
		content["status"] = map[string]any{"succeeded": o.Status.Succeeded}
	case *v1alpha1.EtcdBackup:
		deleteFields(content, "status", "sizeBytes", "storedSizeBytes", "displaySize",
			"duration", "saveDuration", "readBackDuration", "hashKV", "confirmedBy", "conditions")
		nestedMap(content, "status")["conditions"] = normalizeBackupConditions(o)
		if o.Annotations[v1alpha1.AnnotationManifest] != "" { // It repeats the status, with its sizes, durations and members.
			nestedMap(nestedMap(content, "metadata"), "annotations")[v1alpha1.AnnotationManifest] = "kept"
		}
	case *corev1.Service:
		deleteFields(content, "spec", "clusterIP", "clusterIPs")
	case *corev1.Secret:
		for key := range o.Data {
			nestedMap(content, "data")[key] = "kept"
		}
	case *appsv1.StatefulSet:
		content["status"] = map[string]any{"replicas": o.Status.Replicas, "ready": o.Status.ReadyReplicas}
	case *policyv1.PodDisruptionBudget:
		deleteFields(content, "", "status")
	}
	return content
}

// normalizeBackupConditions returns the backup's conditions without the name of the member that confirmed it.
func normalizeBackupConditions(b *v1alpha1.EtcdBackup) []metav1.Condition {
	conditions := slices.Clone(b.Status.Conditions)
	for i := range conditions {
		if member := b.Status.ConfirmedBy; member != "" {
			conditions[i].Message = strings.ReplaceAll(conditions[i].Message, "Member "+member+" ", "Another member ")
		}
	}
	return conditions
}

// stablePodFields returns the containers' images, arguments and environment. It omits the node, the token name and the
// restart count, which also rises when the machine is busy or a node restarts.
func stablePodFields(p *corev1.Pod) any {
	var fields []any
	for _, container := range p.Spec.Containers {
		fields = append(fields, container.Image, container.Args, container.Env)
	}
	return fields
}

// nestedMap returns the map in the named field, or a new empty map if there is none.
func nestedMap(parent map[string]any, name string) map[string]any {
	nested, ok := parent[name].(map[string]any)
	if !ok {
		return map[string]any{}
	}
	return nested
}

// deleteFields deletes fields from content[parent], or from content itself if parent is empty.
func deleteFields(content map[string]any, parent string, fields ...string) {
	if parent != "" {
		content = nestedMap(content, parent)
	}
	for _, f := range fields {
		delete(content, f)
	}
}

// volatilePattern matches values that differ between runs: UIDs, timestamps, IP addresses, and long hexadecimal IDs
// and hashes.
var volatilePattern = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT[\d:.]+Z|\b\d+\.\d+\.\d+\.\d+\b|\b[0-9a-f]{12,64}\b`)

// nodePattern matches a node's name in a message, as JSON. A cluster of one member reports the node of its volume.
var nodePattern = regexp.MustCompile(`node \\"[^"]+"`)

// replaceVolatileValues replaces each volatile value by a placeholder that names its first location, so that equal
// values get equal placeholders.
func replaceVolatileValues(text string) string {
	placeholders, countByLocation, name := map[string]string{}, map[string]int{}, ""
	var out strings.Builder
	for line := range strings.Lines(nodePattern.ReplaceAllString(text, "NODE")) {
		if after, ok := strings.CutPrefix(line, objectSeparator); ok {
			name = strings.TrimSpace(after)
		}
		firstMatch := volatilePattern.FindStringIndex(line)
		out.WriteString(volatilePattern.ReplaceAllStringFunc(line, func(value string) string {
			if strings.Contains(value, "T") {
				return "TIME"
			}
			if placeholders[value] == "" {
				location := name + " " + strings.TrimSpace(line[:firstMatch[0]])
				countByLocation[location]++
				placeholders[value] = fmt.Sprintf("<%s %d>", location, countByLocation[location])
			}
			return placeholders[value]
		}))
	}
	return out.String()
}
