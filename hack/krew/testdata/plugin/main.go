// Command plugin is a stub for the plugin in the tests of hack/tools/release. It prints the names that a release sets.
// Like the plugin, it depends on one more module on Windows, through cobra.
package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/version"
)

func main() {
	command := cobra.Command{Run: func(*cobra.Command, []string) { fmt.Println(version.Image("backup"), advice.BringMembersBack.Link) }}
	cobra.CheckErr(command.Execute())
}
