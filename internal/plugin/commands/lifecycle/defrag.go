package lifecycle

import (
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewDefragCommand returns the command `kubectl quorate defrag`.
func NewDefragCommand(sess *session.Session) *cobra.Command {
	return newRequestCommand(sess, v1alpha1.OperationDefragment, &cobra.Command{
		Use:   "defrag [NAME] [MEMBER]",
		Short: "Reclaim the free space in the members' databases now",
		Long: `Defragment all members, or the specified one, and print the sizes of their databases before and after. Quorate takes
one member at a time out of service, the leader last. A single-member cluster does not answer meanwhile.

This also works with the defragmentation policy WhenFull, or outside the schedule. It does not compact the history.`,
		Example: `  kubectl quorate defrag demo
  kubectl quorate defrag demo demo-1`,
	})
}
