// Package clusterstatus reads the part of the overview page that comes from Kubernetes: the conditions, the running
// operation, the nodes and the backups of an EtcdCluster.
package clusterstatus

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/units"
)

// Status describes an EtcdCluster. A part that could not be read is nil, and has an entry in Omitted.
type Status struct {
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// Operation is nil if the operator is idle.
	Operation *Operation `json:"operation,omitempty"`
	// Nodes maps the name of a member to its node.
	Nodes map[string]string `json:"nodes,omitempty"`
	// Backups lists the latest of the cluster's BackupCount backups, newest first.
	Backups     []Backup `json:"backups,omitzero"`
	BackupCount int      `json:"backupCount"`
	Omitted     []string `json:"omitted,omitempty"`
}

// Operation is the change that the operator is making, or cannot make without the user.
type Operation struct {
	Reason  string `json:"reason"`
	Message string `json:"message"`
	Stalled bool   `json:"stalled,omitempty"`
}

// Backup summarizes an EtcdBackup. It is Ready if it is complete and still has its data.
type Backup struct {
	Name    string      `json:"name"`
	Time    metav1.Time `json:"time"`
	Size    string      `json:"size,omitempty"`
	Ready   bool        `json:"ready,omitempty"`
	Stalled bool        `json:"stalled,omitempty"`
	Reason  string      `json:"reason,omitempty"`
	Message string      `json:"message,omitempty"`
}

const maxBackups = 5

// Read returns all parts of the status that reader may read.
func Read(ctx context.Context, reader client.Reader, cluster client.ObjectKey) Status {
	var s Status
	for _, part := range []struct {
		name string
		read func(context.Context, client.Reader, client.ObjectKey) error
	}{{"Conditions", s.readConditions}, {"Nodes", s.readNodes}, {"Backups", s.readBackups}} {
		if err := part.read(ctx, reader, cluster); err != nil {
			s.Omitted = append(s.Omitted, part.name+" are not shown: "+bounds.SanitizeText(err.Error()))
		}
	}
	return s
}

func (s *Status) readConditions(ctx context.Context, reader client.Reader, cluster client.ObjectKey) error {
	c := &v1alpha1.EtcdCluster{}
	if err := reader.Get(ctx, cluster, c); err != nil {
		return err
	}
	s.Conditions = c.Status.Conditions
	if stalled := findCondition(s.Conditions, v1alpha1.ConditionStalled); stalled.Status == metav1.ConditionTrue {
		s.Operation = &Operation{Reason: stalled.Reason, Message: stalled.Message, Stalled: true}
	} else if progressing := findCondition(s.Conditions, v1alpha1.ConditionProgressing); progressing.Status == metav1.ConditionTrue {
		message := findCondition(s.Conditions, v1alpha1.ConditionReady).Message
		s.Operation = &Operation{Reason: progressing.Reason, Message: units.WithProgress(message, c.Status.Progress)}
	}
	return nil
}

// findCondition returns an empty condition if the type is absent.
func findCondition(conditions []metav1.Condition, conditionType string) *metav1.Condition {
	return cmp.Or(meta.FindStatusCondition(conditions, conditionType), &metav1.Condition{})
}

func (s *Status) readNodes(ctx context.Context, reader client.Reader, cluster client.ObjectKey) error {
	pods := &corev1.PodList{}
	labels := client.MatchingLabels{v1alpha1.LabelCluster: cluster.Name, "app.kubernetes.io/component": "member"}
	if err := reader.List(ctx, pods, client.InNamespace(cluster.Namespace), labels); err != nil {
		return err
	}
	s.Nodes = map[string]string{}
	for _, pod := range pods.Items[:min(len(pods.Items), bounds.MaxItems)] {
		s.Nodes[pod.Name] = pod.Spec.NodeName
	}
	return nil
}

func (s *Status) readBackups(ctx context.Context, reader client.Reader, cluster client.ObjectKey) error {
	list := &v1alpha1.EtcdBackupList{}
	if err := reader.List(ctx, list, client.InNamespace(cluster.Namespace)); err != nil {
		return err
	}
	backups := []Backup{}
	for _, b := range list.Items {
		if b.Spec.ClusterName == cluster.Name {
			backups = append(backups, summarizeBackup(&b))
		}
	}
	slices.SortStableFunc(backups, func(a, b Backup) int { return b.Time.Compare(a.Time.Time) })
	s.Backups, s.BackupCount = backups[:min(len(backups), maxBackups)], len(backups)
	return nil
}

func summarizeBackup(b *v1alpha1.EtcdBackup) Backup {
	conditions := b.Status.Conditions
	// Complete stays true if the data is missing or being deleted. Stalled and Reconciling exist only while they are true.
	state := cmp.Or(meta.FindStatusCondition(conditions, v1alpha1.ConditionStalled), meta.FindStatusCondition(conditions, v1alpha1.ConditionReconciling),
		findCondition(conditions, v1alpha1.ConditionComplete))
	return Backup{
		Name: b.Name, Time: *cmp.Or(b.Status.StartTime, &b.CreationTimestamp), Size: b.Status.DisplaySize,
		Reason: state.Reason, Message: units.WithProgress(state.Message, b.Status.Progress),
		Ready: state.Type == v1alpha1.ConditionComplete && state.Status == metav1.ConditionTrue, Stalled: state.Type == v1alpha1.ConditionStalled,
	}
}
