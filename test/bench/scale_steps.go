package main

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// logEntry is a line of a member's log.
type logEntry struct {
	Time    time.Time `json:"ts"`
	Message string    `json:"msg"`
	Took    any       `json:"took"`
	member  string
}

func parseLog(member, log string) (entries []logEntry) {
	for line := range strings.Lines(log) {
		if entry := (logEntry{member: member, Took: ""}); json.Unmarshal([]byte(line), &entry) == nil {
			entries = append(entries, entry)
		}
	}
	return entries
}

// The log messages that begin a step of a join. Only logs have these times to the millisecond. Every member logs the
// membershipMessages, and a new one also for past changes.
var (
	membershipMessages = []string{"added member", "promote member"}
	joinMessages       = []string{
		"volume inspected", "authorized", "etcd is up", "sending database snapshot", "sent database snapshot", "applied snapshot",
		"etcd has the cluster's data and starts again", "etcd has joined its cluster",
	}
)

// splitIntoSteps divides a scale-out at the steps in sorted log entries. It takes changes of the membership from oldMember.
func splitIntoSteps(entries []logEntry, oldMember string, w window) []phase {
	steps := []phase{{"spec.replicas changed", w}}
	for _, e := range entries {
		isStep := slices.Contains(joinMessages, e.Message) || e.member == oldMember && slices.Contains(membershipMessages, e.Message)
		if isStep && w.contains(e.Time.UnixNano()) {
			steps[len(steps)-1].to = e.Time
			steps = append(steps, phase{e.member + ": " + e.Message, window{e.Time, w.to}})
		}
	}
	return steps
}

// explainScaleOut prints the longest gap that overlaps each step, and the members' logs around the longest of all.
func (s *benchCluster) explainScaleOut(ctx context.Context, h history, w window, machine *machineRecorder) {
	const margin, maxLines = 50 * time.Millisecond, 30
	var entries []logEntry
	for ordinal := range int(s.object.Spec.Replicas) {
		name := s.memberName(ordinal)
		log, err := s.b.clientset.CoreV1().Pods(namespace).GetLogs(name, &corev1.PodLogOptions{}).DoRaw(ctx)
		if err != nil {
			printNote("the log of %s cannot be read: %v", name, err)
		}
		entries = append(entries, parseLog(name, string(log))...)
	}
	slices.SortStableFunc(entries, func(a, b logEntry) int { return a.Time.Compare(b.Time) })
	for _, step := range splitIntoSteps(entries, s.memberName(0), w) {
		gap, start := h.longestGap(step.window)
		printNote("  %7.3f s: gap %5.1f ms at %7.3f s, after %s", step.from.Sub(w.from).Seconds(), milliseconds(gap), start.Sub(w.from).Seconds(), step.description)
	}
	gap, start := h.longestGap(w)
	printNote("  during the longest gap, at %.3f s (%s leads): %s",
		start.Sub(w.from).Seconds(), s.object.Status.Leader, machine.usage(window{start, start.Add(gap)}))
	around, printed := window{start.Add(-margin), start.Add(gap + margin)}, map[string]bool{}
	for _, e := range entries {
		if around.contains(e.Time.UnixNano()) && !printed[e.member+e.Message] && len(printed) < maxLines {
			printed[e.member+e.Message] = true
			printNote("    %+5.0f ms %s: %.100s %v", milliseconds(e.Time.Sub(start)), e.member, e.Message, e.Took)
		}
	}
}
