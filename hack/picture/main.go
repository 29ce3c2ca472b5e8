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
	stateDir := flag.String("state", ".embedded", "state folder of the embedded or local Kubernetes")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *stateDir); err != nil {
		fmt.Fprintln(os.Stderr, "picture:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, stateDir string) error {
	stateDir, err := filepath.Abs(stateDir)
	if err != nil {
		return err
	}
	lines, err := recordScene(ctx, stateDir)
	if err != nil {
		return err
	}
	for out, columns := range map[string]int{"docs/quorate.svg": wideColumns, "docs/quorate-narrow.svg": narrowColumns} {
		if err := os.WriteFile(out, renderSVG(lines, columns), 0o644); err != nil {
			return err
		}
		fmt.Println("wrote", out)
	}
	return nil
}
