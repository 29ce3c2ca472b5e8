package lifecycle

import (
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewMoveLeaderCommand returns the command `kubectl quorate move-leader`.
func NewMoveLeaderCommand(sess *session.Session) *cobra.Command {
	return newRequestCommand(sess, v1alpha1.OperationMoveLeader, &cobra.Command{
		Use:   "move-leader [NAME] [MEMBER]",
		Short: "Move leadership to another member",
		Long: `Move leadership to the specified member, or to a healthy voter that Quorate chooses. Leadership moves once: a later
election or rollout can move it again.`,
		Example: `  kubectl quorate move-leader demo
  kubectl quorate move-leader demo demo-1`,
	})
}
