package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"
)

// readingPause is the delay before the next command. It simulates a user who reads the output.
const readingPause = time.Second

// line is one line of the terminal.
type line struct {
	text      string
	isCommand bool
	elapsed   time.Duration // since the first command
}

// terminal runs commands and records each line with its time.
type terminal struct {
	env   []string
	start time.Time
	lines []line
}

// runCommands runs the commands in order, and stops at the first failure.
func (t *terminal) runCommands(ctx context.Context, commands ...string) error {
	for _, command := range commands {
		if t.start.IsZero() {
			t.start = time.Now()
		} else if err := sleep(ctx, readingPause); err != nil {
			return err
		}
		t.recordLine(command, true)
		if err := t.run(ctx, command); err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
	}
	return nil
}

func (t *terminal) run(ctx context.Context, command string) error {
	words := strings.Fields(command)
	cmd := t.newCommand(ctx, words[0], words[1:]...)
	reader, writer := io.Pipe()
	cmd.Stdout, cmd.Stderr = writer, writer
	scanErr := make(chan error)
	go func() {
		lines := bufio.NewScanner(reader)
		for lines.Scan() {
			t.recordLine(lines.Text(), false)
		}
		scanErr <- lines.Err()
	}()
	err := cmd.Run()
	_ = writer.Close()
	if err := <-scanErr; err != nil {
		return err
	}
	return err
}

// newCommand returns a command that uses the terminal's PATH and KUBECONFIG.
func (t *terminal) newCommand(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "env", append([]string{name}, args...)...)
	cmd.Env = append(os.Environ(), t.env...)
	return cmd
}

// recordLine records a line, and prints it to show progress.
func (t *terminal) recordLine(text string, isCommand bool) {
	t.lines = append(t.lines, line{text, isCommand, time.Since(t.start)})
	fmt.Println(t.lines[len(t.lines)-1])
}

func (l line) String() string {
	prompt := ""
	if l.isCommand {
		prompt = "$ "
	}
	return prompt + l.text
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
