package session

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/quorate/quorate/internal/plugin/exit"
)

// ConfirmOptions holds the --yes and --dry-run flags of a disruptive command.
type ConfirmOptions struct {
	Yes, DryRun bool
	// AllNamespaces is true if the command acts beyond the session's namespace.
	AllNamespaces bool
}

// AddFlags registers --yes and --dry-run.
func (c *ConfirmOptions) AddFlags(flags *pflag.FlagSet) {
	flags.BoolVarP(&c.Yes, "yes", "y", false, "skip the confirmation prompt")
	flags.BoolVar(&c.DryRun, "dry-run", false, "only print what would be done")
}

// Confirm prints the description and the target of an operation, and reports whether to proceed. A dry run returns false and no error.
// If the user declines, or stdin is not a terminal, the error has the code exit.NotConfirmed.
func (s *Session) Confirm(ctx context.Context, options ConfirmOptions, description string) (bool, error) {
	s.PrintLinef(s.Out, "%s", description)
	if options.AllNamespaces {
		s.printTarget("all namespaces")
	} else {
		s.PrintTarget()
	}
	switch {
	case options.DryRun:
		fmt.Fprintln(s.Out, "Nothing was done (dry run).")
		return false, nil
	case options.Yes:
		return true, nil
	}
	if !s.CanAsk() {
		return false, exit.Errorf(exit.NotConfirmed, "cannot ask for confirmation: stdin is not a terminal, so nothing was done. Use --yes to confirm")
	}
	fmt.Fprint(s.Out, "Continue? [y/N] ")
	answer, err := ReadInput(ctx, func() (string, error) { return bufio.NewReader(s.In).ReadString('\n') })
	if err != nil {
		fmt.Fprintln(s.Out)
		return false, err
	}
	s.endSilence()
	if a := strings.ToLower(strings.TrimSpace(answer)); a != "y" && a != "yes" {
		return false, exit.Errorf(exit.NotConfirmed, "not confirmed, so nothing was done")
	}
	return true, nil
}

// CanAsk is false if stdin is a file or a pipe.
func (s *Session) CanAsk() bool {
	file, ok := s.In.(*os.File)
	return !ok || term.IsTerminal(int(file.Fd()))
}

// PrintTarget prints the namespace and the kubeconfig context in which a command acts. It adds the API server if that
// does not come from the context. It prints nothing for a command that does not use Kubernetes.
func (s *Session) PrintTarget() { s.printTarget("namespace " + s.Namespace) }

func (s *Session) printTarget(target string) {
	if s.Client == nil {
		return
	}
	if f := s.flags; f != nil {
		config, _ := f.ToRawKubeConfigLoader().RawConfig() // LoadConfig has already reported any error.
		contextName := cmp.Or(*f.Context, config.CurrentContext)
		if contextName != "" {
			target += ", context " + contextName
		}
		if contextName == "" || *f.APIServer != "" || *f.ClusterName != "" {
			target += ", server " + s.RESTConfig.Host
		}
	}
	fmt.Fprintf(s.Out, "Target: %s.\n", target)
}

// ReadInput returns the result of read, or an error as soon as ctx is canceled, because Ctrl-C does not interrupt a
// blocked read. Read errors are ignored, so that EOF counts as the end of the answer.
func ReadInput(ctx context.Context, read func() (string, error)) (string, error) {
	answers := make(chan string, 1)
	go func() {
		answer, _ := read()
		answers <- answer
	}()
	select {
	case answer := <-answers:
		return answer, nil
	case <-ctx.Done():
		return "", exit.Errorf(exit.Interrupted, "interrupted, so nothing was done")
	}
}

// OutdatedError is the error of a command whose question no longer describes what it would do. change is a clause.
func OutdatedError(change string) error {
	return exit.Errorf(exit.Failed, "%s after the preview, so nothing was done. To see the current state, run this command again", change)
}
