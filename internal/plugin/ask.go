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

// consent is how a person agrees to what cannot be undone.
type consent struct{ yes, dryRun bool }

func (c *consent) addFlags(flags *pflag.FlagSet) {
	flags.BoolVarP(&c.yes, "yes", "y", false, "skip the confirmation prompt")
	flags.BoolVar(&c.dryRun, "dry-run", false, "only print what would be done")
}

// agree shows what will happen, and returns whether to go on. Who does not agree gets an error.
func (k *kube) agree(ctx context.Context, c consent, what string) (bool, error) {
	k.sayf(k.Out, "%s", what)
	switch {
	case c.dryRun:
		fmt.Fprintln(k.Out, "Nothing was done (dry run).")
		return false, nil
	case c.yes:
		return true, nil
	}
	if file, ok := k.In.(*os.File); ok && !term.IsTerminal(int(file.Fd())) {
		return false, endWith(exitNotAgreed, "cannot ask for confirmation: stdin is not a terminal, so nothing was done. Use --yes to confirm")
	}
	fmt.Fprint(k.Out, "Continue? [y/N] ")
	answer, err := typed(ctx, func() (string, error) { return bufio.NewReader(k.In).ReadString('\n') })
	if err != nil {
		fmt.Fprintln(k.Out)
		return false, err
	}
	if a := strings.ToLower(strings.TrimSpace(answer)); a != "y" && a != "yes" {
		return false, endWith(exitNotAgreed, "not confirmed, so nothing was done")
	}
	return true, nil
}

// typed waits for what a person types, or for Ctrl-C, which ends no read. The end of the input is an answer, too.
func typed(ctx context.Context, read func() (string, error)) (string, error) {
	answers := make(chan string, 1)
	go func() {
		answer, _ := read()
		answers <- answer
	}()
	select {
	case answer := <-answers:
		return answer, nil
	case <-ctx.Done():
		return "", endWith(exitInterrupted, "interrupted, so nothing was done")
	}
}
