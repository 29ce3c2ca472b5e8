package lifecycle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewReplaceCommand returns the command `kubectl quorate replace`.
func NewReplaceCommand(sess *session.Session) *cobra.Command {
	var confirmation session.ConfirmOptions
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:   "replace NAME MEMBER",
		Short: "Replace a member whose data is permanently lost",
		Long: `Replace a member: remove it from the cluster, delete its volume, and add it again with an empty volume. It then gets the
data from the other members. Quorate does this automatically when it can prove that the data is lost. Use this command when it cannot.`,
		Example:           `  kubectl quorate replace demo demo-1`,
		Args:              session.MaxArgs(2),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterThenMemberNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			if len(args) < 2 {
				return exit.UsageErrorf("specify the cluster and the member, for example: kubectl quorate replace demo demo-1")
			}
			c, err := sess.GetCluster(ctx, args)
			if err != nil {
				return err
			}
			name, err := session.Pods.ParseName(args[1])
			if err != nil {
				return err
			}
			return replaceMember(ctx, sess, c, name, confirmation, w)
		}),
	}
	confirmation.AddFlags(cmd.Flags())
	w.AddFlags(cmd.Flags())
	return cmd
}

func replaceMember(
	ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, name string, confirmation session.ConfirmOptions, w session.WaitOptions,
) error {
	member := etcdcluster.FindMember(c, name)
	if member == nil {
		return unknownMemberError(c, name)
	}
	if member.ID == "" {
		return fmt.Errorf("%s has no member ID: it has not joined the cluster yet, so there is nothing to replace: %s", name, member.Message)
	}
	if err := errors.Join(etcdcluster.CheckActive(c), checkNoOtherReplacement(c, member.ID)); err != nil {
		return err
	}
	oldID := member.ID
	description, err := describeReplacement(c, member)
	if err != nil {
		return err
	}
	if proceed, err := sess.Confirm(ctx, confirmation, description); !proceed {
		return err
	}
	if err := requestReplacement(ctx, sess, c, member); err != nil {
		return err
	}
	return sess.WaitForCluster(ctx, w, c, "The replacement continues in the background.", func(c *v1alpha1.EtcdCluster) (bool, error) {
		return isReplaced(c, name, oldID)
	})
}

// requestReplacement sets the replace annotation. The answer may have come late, so it repeats the checks, and an
// optimistic lock ties the request to the state that has passed them.
func requestReplacement(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, confirmed *v1alpha1.MemberStatus) error {
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		latest := &v1alpha1.EtcdCluster{}
		if err := sess.Get(ctx, client.ObjectKeyFromObject(c), latest); err != nil {
			return err
		}
		if latest.UID != c.UID || latest.Status.ClusterID != c.Status.ClusterID {
			return session.OutdatedError(c.Name + " was recreated or restored")
		}
		member := etcdcluster.FindMember(latest, confirmed.Name)
		if member == nil || member.ID != confirmed.ID || member.Ready && !confirmed.Ready {
			return session.OutdatedError(confirmed.Name + " has recovered or was replaced")
		}
		_, noQuorum := describeReplacement(latest, member)
		if err := cmp.Or(etcdcluster.CheckActive(latest), checkNoOtherReplacement(latest, member.ID), noQuorum); err != nil {
			return err
		}
		before := latest.DeepCopy()
		metav1.SetMetaDataAnnotation(&latest.ObjectMeta, v1alpha1.AnnotationReplace, member.ID)
		return sess.Patch(ctx, latest, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), client.FieldOwner("kubectl-quorate"))
	})
}

// checkNoOtherReplacement returns an error if the replace annotation holds the current ID of a different member.
func checkNoOtherReplacement(c *v1alpha1.EtcdCluster, id string) error {
	requestedID := c.Annotations[v1alpha1.AnnotationReplace]
	i := slices.IndexFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.ID != "" && m.ID == requestedID })
	if i < 0 || requestedID == id {
		return nil
	}
	return exit.Errorf(exit.Stalled, "a replacement of %s (%s) is already pending, and members are replaced one at a time. "+
		"Nothing was changed. Wait for it to finish, or cancel it with `kubectl annotate etcdcluster.etcd.quorate.dev %s %s-`",
		c.Status.Members[i].Name, requestedID, c.Name, v1alpha1.AnnotationReplace)
}

// isReplaced reports whether the member has rejoined with a new ID and the cluster is ready.
func isReplaced(c *v1alpha1.EtcdCluster, name, oldID string) (bool, error) {
	member := etcdcluster.FindMember(c, name)
	switch {
	case member == nil || member.ID == "":
		return false, nil
	case member.ID != oldID:
		return member.Ready && etcdcluster.IsReady(c), etcdcluster.CheckNotStalled(c)
	case c.Annotations[v1alpha1.AnnotationReplace] != oldID:
		return false, exit.Errorf(exit.Failed, "%s was not replaced: the annotation %s was changed or removed while this command was waiting. "+
			"To replace the member, run this command again", name, v1alpha1.AnnotationReplace)
	}
	return false, nil
}

// describeReplacement returns the text of the confirmation prompt, or an error if the remaining voters would have no
// quorum.
func describeReplacement(c *v1alpha1.EtcdCluster, member *v1alpha1.MemberStatus) (string, error) {
	otherVoters, readyVoters, isVoter := 0, 0, false
	for _, m := range c.Status.Members {
		switch {
		case m.Role != v1alpha1.RoleLeader && m.Role != v1alpha1.RoleVoter:
		case m.Name == member.Name:
			isVoter = true
		default:
			otherVoters++
			if m.Ready {
				readyVoters++
			}
		}
	}
	statusHint := fmt.Sprintf("`kubectl quorate status %s` shows why they are not ready", c.Name)
	switch {
	case otherVoters == 0 && !isVoter:
		return "", exit.Errorf(exit.Stalled, "the voters of %s are unknown because it has no quorum. "+
			"Replacing a member requires a quorum. Bring the members back first; %s", c.Name, statusHint)
	case otherVoters == 0 && !member.Ready:
		return "", exit.Errorf(exit.Stalled, "%s is the only member of %s, so no other member has its data. "+
			"Bring it back, or restore a backup: kubectl quorate restore %s", member.Name, c.Name, c.Name)
	case otherVoters > 0 && readyVoters < otherVoters/2+1:
		return "", exit.Errorf(exit.Stalled, "the %d other voters have no quorum: only %d ready. Bring more of them back first; %s",
			otherVoters, readyVoters, statusHint)
	}
	description := fmt.Sprintf("%s (%s) will be removed from %s, and its volume will be permanently deleted. "+
		"It will rejoin with an empty volume and a new ID, and get the data from the other members.", member.Name, member.ID, c.Name)
	if member.Ready {
		description += " It is currently ready: its data is not lost."
	} else {
		description += fmt.Sprintf(" It is currently not ready (%s). If it might still recover with its data, wait instead.", member.Message)
	}
	return description, nil
}

func unknownMemberError(c *v1alpha1.EtcdCluster, name string) error {
	return exit.UsageErrorf("%s has no member %s. Its members are: %s", c.Name, name, strings.Join(etcdcluster.MemberNames(c), ", "))
}
