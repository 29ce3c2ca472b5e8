package plugin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// newVersionCommand returns the command `kubectl quorate version`. It needs no kubeconfig.
func newVersionCommand(sess *session.Session) *cobra.Command {
	var format output.Format
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print the version of this plugin",
		Args:  session.MaxArgs(0),
		RunE: func(*cobra.Command, []string) error {
			if format.IsStructured() {
				return format.Print(sess.Out, map[string]string{"pluginVersion": version.Version})
			}
			_, err := fmt.Fprintln(sess.Out, "kubectl quorate version", version.Version)
			return err
		},
	}
	format.AddFlag(cmd)
	return cmd
}
