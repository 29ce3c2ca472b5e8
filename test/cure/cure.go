// Package cure lets a test show that an advice ends the state in which Quorate gives it. TestEveryAdviceIsFollowed in
// hack/conditions lists the advice that has neither such a test nor such a story.
package cure

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// healthyReasons are those with which a cure may end. A Job that succeeds has no reason. For a member, the state of its agent counts too.
var healthyReasons = []string{
	"", "Steady", "Running", "BackupRecent", "CertificatesValid", "MutualTLS", "AgentsCurrent", "Complete", "UserReady", "AuthEnabled",
	"Writable", "Readable", "Scheduled", "Archiving", "DrillEqual", "StoreChecked", "RetentionApplied", "WithinSpaceLimit",
}

// Cure is one attempt to follow an advice.
type Cure struct {
	t     testing.TB
	name  string
	given advice.Advice
	ended bool
}

// Follow begins a cure. a must be written as advice.Name, because that is how the test is found. The test fails unless it
// calls Reached and then Cured.
func Follow(t testing.TB, a advice.Advice) *Cure {
	c := &Cure{t: t, name: a.Name}
	t.Cleanup(func() {
		if !c.ended && !t.Failed() && !t.Skipped() {
			t.Errorf("the test did not follow the advice %s to its end", a.Name)
		}
	})
	return c
}

// Reached verifies that Quorate gives the advice.
func (c *Cure) Reached(m message.Message) *Cure {
	c.t.Helper()
	i := slices.IndexFunc(m.Advice, func(a advice.Advice) bool { return a.Name == c.name })
	if i < 0 {
		c.t.Fatalf("want the advice %s, got: %s", c.name, m)
	}
	c.given = m.Advice[i]
	return c
}

var placeholderPattern = regexp.MustCompile(`[ "=/:\[]([A-Z][A-Z_]+)\b`)

// Command returns the command that Quorate gave, with its placeholders filled from pairs such as "NODE", "node-1".
func (c *Cure) Command(pairs ...string) string {
	c.t.Helper()
	for _, match := range placeholderPattern.FindAllStringSubmatch(c.given.Command, -1) {
		if !slices.Contains(pairs, match[1]) {
			c.t.Fatalf("the test has no value for %s in: %s", match[1], c.given.Command)
		}
	}
	if c.given.Command == "" {
		c.t.Fatalf("the advice %s has no command", c.name)
	}
	return strings.NewReplacer(pairs...).Replace(c.given.Command)
}

// Cured verifies that the reason that Quorate reports afterwards is a healthy one. The text only explains a failure.
func (c *Cure) Cured(reason any, text ...any) {
	c.t.Helper()
	c.ended = c.given.Name != ""
	if !slices.Contains(healthyReasons, fmt.Sprint(reason)) {
		c.t.Errorf("the advice %s ends with %q %s, which is not healthy", c.name, reason, text)
	}
}

// Format prints a message for a story: its explanation, and then one indented line for each advice, which begins with its name.
func Format(m message.Message) string {
	m = m.In(advice.Scope{Namespace: "default", Cluster: "demo"})
	text := m.Explanation()
	for _, a := range m.Advice {
		text += "\n    - " + a.Name + ": " + a.String()
	}
	return text
}
