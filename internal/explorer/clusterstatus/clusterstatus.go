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

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/units"
)

// Status describes an EtcdCluster. A part that could not be read is nil, and has an entry in Omitted.
type Status struct {
	// Conditions have only the cause in their message.
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// Advice maps the type of a condition to its advice, except for what the operation or an earlier condition has.
	Advice map[string][]v1alpha1.Advice `json:"advice,omitempty"`
	// Operation is nil if the operator is idle.
	Operation *Operation `json:"operation,omitempty"`
	// Nodes maps the name of a member to its node.
	Nodes map[string]string `json:"nodes,omitempty"`
	// Joining maps the name of a member that does not vote yet to its ID, if it has one. etcd learns the name only once the member has caught up.
	Joining map[string]string `json:"joining,omitempty"`
	// Backups lists the latest of the cluster's BackupCount backups, newest first.
	Backups     []Backup `json:"backups,omitzero"`
	BackupCount int      `json:"backupCount"`
	Omitted     []string `json:"omitted,omitempty"`
}

// Operation is the change that the operator is making, or cannot make without the user.
type Operation struct {
	// Kind is set for an operation that replaces the cluster's data, during all of its steps.
	Kind    Kind              `json:"kind,omitempty"`
	Reason  string            `json:"reason"`
	Message string            `json:"message"`
	Advice  []v1alpha1.Advice `json:"advice,omitempty"`
	Stalled bool              `json:"stalled,omitempty"`
	// NoQuorum is true if the operator knows that the cluster serves no clients.
	NoQuorum bool `json:"noQuorum,omitempty"`
	// QuorumLost is true if that is an outage, and no step of a planned change. Advice is then never empty.
	QuorumLost bool      `json:"quorumLost,omitempty"`
	Progress   *Progress `json:"progress,omitempty"`
}

// Kind is the name of an operation, for people.
type Kind string

// The operations that replace a cluster's data.
const (
	Restore  Kind = "Restore"
	Recovery Kind = "Recovery from a survivor"
	Rollback Kind = "Rollback of a restore"
	Move     Kind = "Move"
)

// Progress describes a running copy of the database. Text has the bytes, the percentage and the remaining time.
type Progress struct {
	Percent int32  `json:"percent"`
	Text    string `json:"text"`
}

// Backup summarizes an EtcdBackup. It is Ready if it is complete and still has its data.
type Backup struct {
	Name     string            `json:"name"`
	Time     metav1.Time       `json:"time"`
	Size     string            `json:"size,omitempty"`
	Ready    bool              `json:"ready,omitempty"`
	Stalled  bool              `json:"stalled,omitempty"`
	Reason   string            `json:"reason,omitempty"`
	Message  string            `json:"message,omitempty"`
	Advice   []v1alpha1.Advice `json:"advice,omitempty"`
	Progress *Progress         `json:"progress,omitempty"`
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
	s.Operation, s.Advice, s.Joining = findOperation(&c.Status), map[string][]v1alpha1.Advice{}, map[string]string{}
	var shown diagnosis.Shown
	if s.Operation != nil {
		shown.Add(s.Operation.Advice)
	}
	for _, condition := range c.Status.Conditions {
		d := diagnosis.ForDisplay(c.Status.Conditions, c.Status.Diagnoses, condition.Type)
		condition.Message, s.Advice[condition.Type] = d.Cause, shown.Add(d.Advice)
		s.Conditions = append(s.Conditions, condition)
	}
	for _, m := range c.Status.Members {
		if m.Role == v1alpha1.RoleLearner || m.Role == v1alpha1.RoleJoining {
			s.Joining[m.Name] = m.ID
		}
	}
	return nil
}

// findOperation returns nil if the operator is idle.
func findOperation(s *v1alpha1.EtcdClusterStatus) *Operation {
	ready, stalled := findCondition(s.Conditions, v1alpha1.ConditionReady), findCondition(s.Conditions, v1alpha1.ConditionStalled)
	o := &Operation{Kind: findKind(s, reason.Reason(ready.Reason)), NoQuorum: meta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionQuorumAvailable)}
	o.QuorumLost = o.NoQuorum && o.Kind == "" && findCondition(s.Conditions, v1alpha1.ConditionQuorumAvailable).Reason == string(reason.QuorumLost)

	switch {
	case stalled.Status == metav1.ConditionTrue:
		d := diagnosis.ForDisplay(s.Conditions, s.Diagnoses, stalled.Type)
		o.Reason, o.Message, o.Advice, o.Stalled = stalled.Reason, d.Cause, d.Advice, true
	case o.Kind != "" && ready.Reason == string(reason.Steady): // The operator writes the record before the conditions.
		o.Reason, o.Message = ready.Reason, "Quorate is about to take the next step."
	case o.Kind != "" || o.QuorumLost || meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionProgressing):
		d := diagnosis.ForDisplay(s.Conditions, s.Diagnoses, ready.Type)
		o.Reason, o.Message, o.Advice, o.Progress = ready.Reason, d.Cause, d.Advice, describeProgress(s.Progress)
	default:
		return nil
	}

	if o.QuorumLost && len(o.Advice) == 0 { // The operator has no advice for a member that may still answer.
		a := advice.BringMembersBack
		o.Advice = []v1alpha1.Advice{{Name: a.Name, Text: a.Text, Link: a.Link}}
	}
	return o
}

// findKind prefers the records to the reason, because a restore also has steps such as Creating and ScalingOut.
func findKind(s *v1alpha1.EtcdClusterStatus, current reason.Reason) Kind {
	record := s.Record.Restore
	isRecorded := record != nil && record.CompletionTime == nil
	switch {
	case current == reason.RollingBackRestore:
		return Rollback
	case isRecorded && record.Source == v1alpha1.RestoreSourceSurvivor:
		return Recovery
	case isRecorded, current == reason.Restoring:
		return Restore
	case s.Move != nil && s.Move.Phase != v1alpha1.MoveOpen:
		return Move
	}
	return ""
}

// describeProgress returns nil unless a copy of a known size is running.
func describeProgress(p *v1alpha1.Progress) *Progress {
	if text := units.WithProgress("", p); text != "" {
		return &Progress{Percent: p.Percent, Text: text}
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
	d := diagnosis.ForDisplay(conditions, b.Status.Diagnoses, state.Type)
	return Backup{
		Name: b.Name, Time: *cmp.Or(b.Status.StartTime, &b.CreationTimestamp), Size: b.Status.DisplaySize,
		Reason: state.Reason, Message: d.Cause, Advice: d.Advice, Progress: describeProgress(b.Status.Progress),
		Ready: state.Type == v1alpha1.ConditionComplete && state.Status == metav1.ConditionTrue, Stalled: state.Type == v1alpha1.ConditionStalled,
	}
}
