package main

import (
	"encoding/xml"
	"slices"
	"testing"
	"time"
)

// TestRenderSVG verifies that the image is valid XML, and contains every line unchanged and the time of each command.
func TestRenderSVG(t *testing.T) {
	svg := renderSVG([]line{
		{"kubectl get etcd", true, 0},
		{"NAME   READY   LEADER", false, time.Second},
		{`demo   False   <none> & "more"`, false, time.Second},
		{"etcdctl get greeting", true, 2600 * time.Millisecond},
	}, wideColumns)
	var picture struct {
		Text []string `xml:"text"`
	}
	if err := xml.Unmarshal(svg, &picture); err != nil {
		t.Fatalf("%v in\n%s", err, svg)
	}
	want := []string{
		"0 s", "$ kubectl get etcd", "NAME   READY   LEADER", `demo   False   <none> & "more"`,
		"3 s", "$ etcdctl get greeting",
	}
	if !slices.Equal(picture.Text, want) {
		t.Errorf("got %q, want %q", picture.Text, want)
	}
}

// TestFitToWidth verifies that a wide table row loses complete cells, and that other lines are not truncated.
func TestFitToWidth(t *testing.T) {
	for text, want := range map[string]string{
		"NAME   READY   LEADER":    "NAME   READY",
		"demo   True    demo-1":    "demo   True",
		"a sentence stays a whole": "a sentence stays a whole",
		"short":                    "short",
	} {
		if got := (line{text: text}).fitToWidth(15); !slices.Equal(got, []string{want}) {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

// TestLongCommandIsWrapped verifies that a command keeps all its words, also one that is longer than a row.
func TestLongCommandIsWrapped(t *testing.T) {
	got := line{text: "kubectl annotate pvc/data a-word-that-fits-no-row", isCommand: true}.fitToWidth(20)
	if want := []string{`$ kubectl annotate \`, `    pvc/data \`, "    a-word-that-fits-no-row"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestTerminal verifies that the terminal records stdout and stderr, and stops at the first failed command.
func TestTerminal(t *testing.T) {
	terminal := &terminal{}
	err := terminal.runCommands(t.Context(), "echo hello", "ls /does/not/exist", "echo never")
	if err == nil {
		t.Error("a command that failed was not noticed")
	}
	var got []string
	for _, l := range terminal.lines {
		got = append(got, l.String())
	}
	if len(got) != 4 || got[0] != "$ echo hello" || got[1] != "hello" || got[2] != "$ ls /does/not/exist" {
		t.Errorf("recorded lines: %q", got)
	}
	if pause := terminal.lines[2].elapsed - terminal.lines[1].elapsed; pause < readingPause {
		t.Errorf("the second command came %v after the first one's output, not %v", pause, readingPause)
	}
}

// TestValidateRecording verifies that a recording is rejected if it misses the loss or the recovery of the member.
func TestValidateRecording(t *testing.T) {
	newRecording := func(quorums ...string) []line {
		var lines []line
		for _, quorum := range quorums {
			lines = append(lines, line{text: "demo   True   " + quorum + "   demo-1"})
		}
		return append(lines, line{text: "greeting"}, line{text: "hello"})
	}
	if err := validateRecording(newRecording("3/3", "2/3", "3/3")); err != nil {
		t.Error(err)
	}
	if validateRecording(newRecording("3/3", "3/3", "3/3")) == nil || validateRecording(newRecording("3/3", "2/3", "2/3")) == nil {
		t.Error("a recording without the loss or the recovery was accepted")
	}
}
