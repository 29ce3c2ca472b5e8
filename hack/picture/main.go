package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
)

func main() {
	state := flag.String("state", ".embedded", "state folder of the embedded or local Kubernetes")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *state); err != nil {
		fmt.Fprintln(os.Stderr, "picture:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, state string) error {
	state, err := filepath.Abs(state)
	if err != nil {
		return err
	}
	lines, err := play(ctx, state)
	if err != nil {
		return err
	}
	for out, columns := range map[string]int{"docs/quorate.svg": wide, "docs/quorate-narrow.svg": narrow} {
		if err := os.WriteFile(out, draw(lines, columns), 0o644); err != nil {
			return err
		}
		fmt.Println("wrote", out)
	}
	return nil
}
