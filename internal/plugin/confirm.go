package plugin

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/term"
)

// confirmOptions holds the --yes and --dry-run flags of a disruptive command.
type confirmOptions struct{ yes, dryRun bool }

// addConnectionFlags registers --yes and --dry-run.
func (c *confirmOptions) addFlags(flags *pflag.FlagSet) {
	flags.BoolVarP(&c.yes, "yes", "y", false, "skip the confirmation prompt")
	flags.BoolVar(&c.dryRun, "dry-run", false, "only print what would be done")
}

// confirm prints the description of an operation and reports whether to proceed. A dry run returns false and no error.
// If the user declines, or stdin is not a terminal, the error has the code exitNotConfirmed.
func (k *kube) confirm(ctx context.Context, options confirmOptions, description string) (bool, error) {
	k.printLinef(k.Out, "%s", description)
	switch {
	case options.dryRun:
		fmt.Fprintln(k.Out, "Nothing was done (dry run).")
		return false, nil
	case options.yes:
		return true, nil
	}
	if file, ok := k.In.(*os.File); ok && !term.IsTerminal(int(file.Fd())) {
		return false, exitErrorf(exitNotConfirmed, "cannot ask for confirmation: stdin is not a terminal, so nothing was done. Use --yes to confirm")
	}
	fmt.Fprint(k.Out, "Continue? [y/N] ")
	answer, err := readInput(ctx, func() (string, error) { return bufio.NewReader(k.In).ReadString('\n') })
	if err != nil {
		fmt.Fprintln(k.Out)
		return false, err
	}
	if a := strings.ToLower(strings.TrimSpace(answer)); a != "y" && a != "yes" {
		return false, exitErrorf(exitNotConfirmed, "not confirmed, so nothing was done")
	}
	return true, nil
}

// readInput returns the result of read, or an error as soon as ctx is canceled, because Ctrl-C does not interrupt a
// blocked read. Read errors are ignored, so that EOF counts as the end of the answer.
func readInput(ctx context.Context, read func() (string, error)) (string, error) {
	answers := make(chan string, 1)
	go func() {
		answer, _ := read()
		answers <- answer
	}()
	select {
	case answer := <-answers:
		return answer, nil
	case <-ctx.Done():
		return "", exitErrorf(exitInterrupted, "interrupted, so nothing was done")
	}
}
