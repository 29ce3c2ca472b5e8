package inspect

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/session"
)

// AuthSummary is the state of etcd's authentication in a Summary.
type AuthSummary struct {
	// Enabled is the state that the operator last confirmed.
	Enabled bool `json:"enabled"`
	// Ready is true if etcd matches spec.auth.
	Ready   bool   `json:"ready"`
	Message string `json:"message"`
	// UnmanagedRootUsers is status.auth.unmanagedRootUsers.
	UnmanagedRootUsers []string `json:"unmanagedRootUsers,omitempty"`
}

// UserSummary is the status of one EtcdUser in a Summary.
type UserSummary struct {
	Name   string `json:"name"`
	Ready  bool   `json:"ready"`
	Reason string `json:"reason"`
}

// summarizeAuth returns nil if Quorate does not manage the cluster's authentication, and reports no problem with it.
func summarizeAuth(c *v1alpha1.EtcdCluster) *AuthSummary {
	if !c.Spec.Auth.IsManaged() && !meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionAuthReady) {
		return nil
	}
	s := &AuthSummary{Enabled: c.Status.Auth != nil && c.Status.Auth.Enabled}
	switch condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionAuthReady); {
	case condition != nil && condition.Status != metav1.ConditionTrue:
		s.Message = condition.Reason + ": " + etcdcluster.Diagnose(c, condition.Type).Cause
	case condition == nil || condition.ObservedGeneration != c.Generation:
		s.Message = "Not reported for the current spec yet."
	case !s.Enabled:
		s.Ready, s.Message = true, "Off. Every client has access to all keys."
	case access.IsSharedClientDenied(c):
		s.Ready, s.Message = true, fmt.Sprintf("On. The Secret %s gives no access to keys: use --etcd-user.", access.SecretName(c))
	default:
		s.Ready, s.Message = true, fmt.Sprintf("On. The Secret %s gives full access.", access.SecretName(c))
	}
	if status := c.Status.Auth; status != nil && status.UnmanagedRootUserCount > 0 {
		s.UnmanagedRootUsers = status.UnmanagedRootUsers
		s.Message += " " + access.DescribeUnmanagedRootUsers(status) + " If one is not needed, remove it with etcdctl user delete."
	}
	return s
}

// summarizeUnmanagedAuth describes a cluster whose spec does not mention authentication, but whose etcd denies the shared certificate.
// That is how a copy of a cluster with authentication starts.
func summarizeUnmanagedAuth(c *v1alpha1.EtcdCluster) *AuthSummary {
	return &AuthSummary{Enabled: true, Ready: true, Message: fmt.Sprintf("On in etcd, but not managed by Quorate, so the Secret %s gives no access. "+
		"If the data is from an EtcdCluster with authentication, set spec.auth.mode to Enabled here too.", access.SecretName(c))}
}

func summarizeUsers(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (summaries []UserSummary) {
	users, _ := sess.ListEtcdUsers(ctx, c) // A user who may not list them still gets the rest of the status.
	for _, u := range users {
		s := UserSummary{Name: u.Name, Reason: "NotSeen"}
		if ready := meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady); ready != nil && u.Status.ObservedGeneration == u.Generation {
			s.Ready, s.Reason = ready.Status == metav1.ConditionTrue, ready.Reason
		}
		summaries = append(summaries, s)
	}
	return summaries
}

// formatUsers counts the users, and names the first one that is not ready.
func (s Summary) formatUsers() string {
	if len(s.Users) == 0 {
		return ""
	}
	notReady := slices.DeleteFunc(slices.Clone(s.Users), func(u UserSummary) bool { return u.Ready })
	text := fmt.Sprintf("%d of %d ready.", len(s.Users)-len(notReady), len(s.Users))
	if len(notReady) > 0 {
		text += fmt.Sprintf(" %[1]s reports %[2]s: kubectl describe etcduser %[1]s", notReady[0].Name, notReady[0].Reason)
	}
	return s.targetFlags.AddToCommands(text)
}
