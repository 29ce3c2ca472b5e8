package main

import (
	"fmt"
	"slices"
	"strings"
)

// goal is the target for a result. The zero value means that there is no target.
type goal struct {
	atMost, atLeast *float64
}

func atMost(v float64) goal  { return goal{atMost: &v} }
func atLeast(v float64) goal { return goal{atLeast: &v} }

// formatVerdict describes whether value meets the goal, or by how much it misses.
func (g goal) formatVerdict(value float64) string {
	switch {
	case g.atMost != nil && value > *g.atMost:
		return fmt.Sprintf("  goal <=%g miss by %.3g", *g.atMost, value-*g.atMost)
	case g.atMost != nil:
		return fmt.Sprintf("  goal <=%g pass", *g.atMost)
	case g.atLeast != nil && value < *g.atLeast:
		return fmt.Sprintf("  goal >=%g miss by %.3g", *g.atLeast, *g.atLeast-value)
	case g.atLeast != nil:
		return fmt.Sprintf("  goal >=%g pass", *g.atLeast)
	}
	return ""
}

// printResult prints one line with a measured value and its goal.
func printResult(name string, value float64, unit string, g goal) {
	number := strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%.3f", value), "0"), ".")
	fmt.Printf("%s %s %s%s\n", name, number, unit, g.formatVerdict(value))
}

// printNote prints a comment line with context for the results.
func printNote(format string, args ...any) { fmt.Printf("# "+format+"\n", args...) }

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	if n := len(sorted); n%2 == 0 {
		return (sorted[n/2-1] + sorted[n/2]) / 2
	}
	return sorted[len(sorted)/2]
}
