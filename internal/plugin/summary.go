package plugin

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Summary is what `status NAME -o json` prints: fields are added, never changed.
type Summary struct {
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	Ready     bool   `json:"ready"`
	// Stalled is true where Quorate cannot go on by itself.
	Stalled bool `json:"stalled"`
	// Reason and Message are what Quorate does or waits for; Next is what you do.
	Reason  string `json:"reason"`
	Message string `json:"message"`
	Next    string `json:"next"`
	Quorum  string `json:"quorum"`
	Leader  string `json:"leader,omitempty"`
	Version string `json:"version,omitempty"`
	Wanted  string `json:"wantedVersion"`

	Members []MemberSummary `json:"members"`
	// Alarms are etcd's own. Unasked says why neither they nor the sizes are known.
	Alarms  []string `json:"alarms"`
	Unasked string   `json:"unasked,omitempty"`

	Certificates string     `json:"certificates,omitempty"`
	Security     string     `json:"security,omitempty"`
	Backups      string     `json:"backups,omitempty"`
	NextBackup   *time.Time `json:"nextBackup,omitempty"`

	scope scope
}

// MemberSummary is one member.
type MemberSummary struct {
	Name    string `json:"name"`
	ID      string `json:"id,omitempty"`
	Role    string `json:"role,omitempty"`
	Version string `json:"version,omitempty"`
	Ready   bool   `json:"ready"`
	Message string `json:"message,omitempty"`
	// Size of the database in bytes, and how much of that is in use.
	Size  int64 `json:"size,omitempty"`
	InUse int64 `json:"inUse,omitempty"`
}

// summarize says what the EtcdCluster itself tells.
func summarize(c *v1alpha1.EtcdCluster) Summary {
	s := Summary{
		Name: c.Name, Namespace: c.Namespace, Ready: isReady(c), Quorum: c.Status.Quorum, Leader: c.Status.Leader,
		Version: c.Status.Version, Wanted: c.Spec.Version, Alarms: []string{}, Members: []MemberSummary{},
		Certificates: message(c, v1alpha1.ConditionCertificatesValid), Backups: message(c, v1alpha1.ConditionBackupHealthy),
	}
	if !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionSecured) {
		s.Security = message(c, v1alpha1.ConditionSecured)
	}
	if r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); r != nil {
		s.Reason, s.Message = r.Reason, r.Message
	}
	if st := trueCondition(c.Status.Conditions, v1alpha1.ConditionStalled); st != nil {
		s.Stalled, s.Reason, s.Message = true, st.Reason, st.Message
	}
	for _, m := range c.Status.Members {
		s.Members = append(s.Members, MemberSummary{
			Name: m.Name, ID: m.ID, Role: string(m.Role), Version: m.Version, Ready: m.Ready, Message: strings.TrimPrefix(m.Message, m.Name+": "),
		})
	}
	if c.Status.ObservedGeneration <= 0 {
		s.Reason, s.Message = "NotSeen", "The operator has not reconciled this cluster yet."
	}
	s.Next = next(c, s)
	return s
}

// next is what the person does now. Where a command of ours does it, that is named.
func next(c *v1alpha1.EtcdCluster, s Summary) string {
	away := slices.IndexFunc(s.Members, func(m MemberSummary) bool {
		return m.ID != "" && strings.Contains(s.Message, v1alpha1.AnnotationReplace+"="+m.ID)
	})
	switch {
	case s.Reason == "NotSeen":
		return "Wait a moment. If nothing changes, check that the operator is running: kubectl get pods -A -l app.kubernetes.io/name=quorate"
	case s.Reason == reasonApproval:
		return "To approve the restart: kubectl quorate approve " + c.Name
	case s.Reason == reasonHibernated:
		return "To wake it: kubectl quorate wake " + c.Name
	case s.Reason == reasonPaused:
		return "To unpause it: " + unpause(c)
	case away >= 0:
		return fmt.Sprintf("Bring %s back. Only if its data is permanently lost: kubectl quorate replace %s %s", s.Members[away].Name, c.Name, s.Members[away].Name)
	case s.Reason == reasonQuorumLost:
		return "Bring back the members named above. Delete a pod or PVC only where the message says so. If the members cannot be recovered, see docs/lost-quorum.md."
	case s.Stalled, s.Reason == reasonUnschedulable:
		return "Follow the message above. docs/conditions.md explains " + s.Reason + "."
	case s.Ready:
		return "None."
	default:
		return "Wait: Quorate is working on it. To follow the progress: kubectl quorate status " + c.Name + " --watch"
	}
}

// askMembers adds what only etcd knows.
func (k *kube) askMembers(ctx context.Context, c *v1alpha1.EtcdCluster, s *Summary) error {
	if c.Spec.Hibernated {
		return errors.New("the cluster is hibernated")
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	etcd, err := k.open(ctx, c)
	if err != nil {
		return err
	}
	defer etcd.Close()
	for _, said := range etcd.Members(ctx) {
		at, err := url.Parse(said.Endpoint)
		if err != nil {
			continue
		}
		name, _, _ := strings.Cut(at.Hostname(), ".")
		if i := slices.IndexFunc(s.Members, func(m MemberSummary) bool { return m.Name == name }); i >= 0 {
			s.Members[i].Size, s.Members[i].InUse = said.Size, said.Use
		}
	}
	alarms, err := etcd.Alarms(ctx)
	for _, a := range alarms {
		at := slices.IndexFunc(s.Members, func(m MemberSummary) bool { return m.ID == a.Member })
		if at >= 0 {
			a.Member = s.Members[at].Name
		}
		s.Alarms = append(s.Alarms, fmt.Sprintf("%s on %s", a.Name, a.Member))
	}
	return err
}

// nextBackup is when the first of the cluster's schedules is due.
func (k *kube) nextBackup(ctx context.Context, c *v1alpha1.EtcdCluster) *time.Time {
	list := &v1alpha1.EtcdBackupScheduleList{}
	if err := k.List(ctx, list, client.InNamespace(c.Namespace)); err != nil {
		return nil // who may not list them sees the rest
	}
	var first *time.Time
	for _, s := range list.Items {
		if at := s.Status.NextScheduleTime; s.Spec.ClusterName == c.Name && at != nil && (first == nil || at.Time.Before(*first)) {
			first = &at.Time
		}
	}
	return first
}
