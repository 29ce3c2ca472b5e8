package plugin

import (
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/plugin/exit"
)

// newScaleHint returns a hidden command that refers to kubectl's own scale command.
func newScaleHint() *cobra.Command {
	return &cobra.Command{
		Use: "scale", Hidden: true, DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return exit.UsageErrorf("this plugin has no scale command. To change the number of members, run `kubectl scale etcdcluster/NAME --replicas=5`. " +
				"To stop all members and keep the data, run `kubectl quorate hibernate NAME`")
		},
	}
}
