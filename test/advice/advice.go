// Package advice lets a test show that the advice of a reason cures its state. TestAdviceCures in hack/conditions lists the reasons
// that have neither such a test nor such a story.
package advice

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// healthyReasons has, for each table of docs/conditions.md, the reasons with which a cure may end. A Job that succeeds has no
// reason. For a member, the state of its agent counts too.
var healthyReasons = map[string][]string{
	"cluster":  {"Steady", "BackupRecent", "CertificatesValid", "MutualTLS", "AgentsCurrent"},
	"member":   {"Steady", "Running"},
	"restore":  {"Steady", "Complete"},
	"user":     {"UserReady", "AuthEnabled", "Steady"},
	"store":    {"Writable", "Readable", "Complete"},
	"backup":   {"Complete"},
	"job":      {"", "Complete"},
	"schedule": {"Scheduled", "Archiving", "DrillEqual", "StoreChecked"},
}

// Cure is one attempt to follow the advice of a reason.
type Cure struct {
	t                    testing.TB
	table, reason, quote string
	reached, ended       bool
}

// Follow begins a cure. id is a string literal such as "backup/QuorumLost", and quote is the part of the message that the test
// follows. The test fails unless it calls Reached and then Cured.
func Follow(t testing.TB, id, quote string) *Cure {
	c := &Cure{t: t, quote: quote}
	c.table, c.reason, _ = strings.Cut(id, "/")
	t.Cleanup(func() {
		if !c.ended && !t.Failed() && !t.Skipped() {
			t.Errorf("the test did not follow the advice of %s to its end", id)
		}
	})
	return c
}

// Reached verifies the reason and the message that Quorate reports before the test follows the advice.
func (c *Cure) Reached(reason any, message string) *Cure {
	c.t.Helper()
	c.reached = true
	if fmt.Sprint(reason) != c.reason || c.quote == "" || !strings.Contains(message, c.quote) {
		c.t.Errorf("got %v: %s\nwant %s with the advice %q", reason, message, c.reason, c.quote)
	}
	return c
}

// Cured verifies that the reason that Quorate reports afterwards is a healthy one. The message only explains a failure.
func (c *Cure) Cured(reason any, message ...string) {
	c.t.Helper()
	c.ended = c.reached
	if healthy := healthyReasons[c.table]; !slices.Contains(healthy, fmt.Sprint(reason)) {
		c.t.Errorf("the advice %q of %s ends with %q %s, want one of %q", c.quote, c.reason, reason, message, healthy)
	}
}
