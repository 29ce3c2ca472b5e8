package plugin

import (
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
)

func (k *kube) replaceCommand() *cobra.Command {
	var agreed consent
	var w waiting
	cmd := &cobra.Command{
		Use:   "replace NAME MEMBER",
		Short: "Replace a member whose data is permanently lost",
		Long: `Replace a member: remove it from the cluster, delete its volume, and add it again with an empty volume. It then gets the
data from the other members. Quorate does this automatically when it can prove that the data is lost. Use this command when it cannot.`,
		Example:           `  kubectl quorate replace demo demo-1`,
		Args:              atMost(2),
		ValidArgsFunction: k.complete(k.clusterThenMemberNames),
		RunE: k.verb(func(ctx context.Context, args []string) error {
			if len(args) < 2 {
				return badUsage("specify the cluster and the member, for example: kubectl quorate replace demo demo-1")
			}
			c, err := k.cluster(ctx, args)
			if err != nil {
				return err
			}
			return k.replace(ctx, c, args[1], agreed, w)
		}),
	}
	agreed.addFlags(cmd.Flags())
	w.addFlags(cmd.Flags())
	return cmd
}

func (k *kube) replace(ctx context.Context, c *v1alpha1.EtcdCluster, name string, agreed consent, w waiting) error {
	member := memberOf(c, name)
	if member == nil {
		return noMember(c, name)
	}
	if member.ID == "" {
		return fmt.Errorf("%s has no member ID: it has not joined the cluster yet, so there is nothing to replace: %s", name, member.Message)
	}
	if err := errors.Join(active(c), otherReplacement(c, member.ID)); err != nil {
		return err
	}
	former := member.ID
	what, err := replacement(c, member)
	if err != nil {
		return err
	}
	if goOn, err := k.agree(ctx, agreed, what); !goOn {
		return err
	}
	if err := k.askReplacement(ctx, c, former); err != nil {
		return err
	}
	return k.followCluster(ctx, w, c, "The replacement continues in the background.", func(c *v1alpha1.EtcdCluster) (bool, error) {
		return replaced(c, name, former)
	})
}

// askReplacement writes the annotation, which holds one ID, over none that was not seen.
func (k *kube) askReplacement(ctx context.Context, c *v1alpha1.EtcdCluster, id string) error {
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		fresh := &v1alpha1.EtcdCluster{}
		if err := k.Get(ctx, client.ObjectKeyFromObject(c), fresh); err != nil {
			return err
		}
		if err := otherReplacement(fresh, id); err != nil {
			return err
		}
		before := fresh.DeepCopy()
		metav1.SetMetaDataAnnotation(&fresh.ObjectMeta, v1alpha1.AnnotationReplace, id)
		return k.Patch(ctx, fresh, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), client.FieldOwner("kubectl-quorate"))
	})
}

// otherReplacement is an error where another member is to be replaced, and still has its ID.
func otherReplacement(c *v1alpha1.EtcdCluster, id string) error {
	asked := c.Annotations[v1alpha1.AnnotationReplace]
	i := slices.IndexFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.ID != "" && m.ID == asked })
	if i < 0 || asked == id {
		return nil
	}
	return endWith(exitStalled, "a replacement of %s (%s) is already pending, and members are replaced one at a time. Nothing was changed. Wait for it to finish, or cancel it with `kubectl annotate etcd %s %s-`",
		c.Status.Members[i].Name, asked, c.Name, v1alpha1.AnnotationReplace)
}

// replaced reports whether a member has come back under another ID, and serves.
func replaced(c *v1alpha1.EtcdCluster, name, former string) (bool, error) {
	now := memberOf(c, name)
	switch {
	case now == nil || now.ID == "":
		return false, nil
	case now.ID != former:
		return now.Ready && isReady(c), stalled(c)
	case c.Annotations[v1alpha1.AnnotationReplace] != former:
		return false, endWith(exitFailed, "%s was not replaced: the annotation %s was changed or removed while this command was waiting. To replace the member, run this command again", name, v1alpha1.AnnotationReplace)
	}
	return false, nil
}

// replacement says what replacing a member does; an error where that would cost the quorum.
func replacement(c *v1alpha1.EtcdCluster, member *v1alpha1.MemberStatus) (string, error) {
	remaining, serving, votes := 0, 0, false
	for _, m := range c.Status.Members {
		switch {
		case m.Role != v1alpha1.RoleLeader && m.Role != v1alpha1.RoleVoter:
		case m.Name == member.Name:
			votes = true
		default:
			remaining++
			if m.Ready {
				serving++
			}
		}
	}
	see := fmt.Sprintf("`kubectl quorate status %s` shows why they are not ready", c.Name)
	switch {
	case remaining == 0 && !votes:
		return "", endWith(exitStalled, "the voters of %s are unknown because it has no quorum. Replacing a member requires a quorum. Bring the members back first; %s", c.Name, see)
	case remaining == 0 && !member.Ready:
		return "", endWith(exitStalled, "%s is the only member of %s, so no other member has its data. Bring it back, or restore a backup: kubectl quorate restore %s", member.Name, c.Name, c.Name)
	case remaining > 0 && serving < remaining/2+1:
		return "", endWith(exitStalled, "the %d other voters have no quorum: only %d ready. Bring more of them back first; %s", remaining, serving, see)
	}
	what := fmt.Sprintf("%s (%s) will be removed from %s, and its volume will be permanently deleted. It will rejoin with an empty volume and a new ID, and get the data from the other members.", member.Name, member.ID, c.Name)
	if member.Ready {
		what += " It is currently ready: its data is not lost."
	} else {
		what += fmt.Sprintf(" It is currently not ready (%s). If it might still recover with its data, wait instead.", strings.TrimPrefix(member.Message, member.Name+": "))
	}
	return what, nil
}
