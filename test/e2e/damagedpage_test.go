//go:build e2e

package e2e

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/quorate/quorate/test/tier"
)

// TestReplaceDamagedPage verifies that a member is replaced if one block in the middle of its database is lost.
func TestReplaceDamagedPage(t *testing.T) {
	tier.Declare(t, 32*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	keys := c.writeKeysWith(c.dial(c.memberName(1)), "before", 200)
	before := c.identities()
	release := c.stopMember(1)
	if err := zeroPagesWith(c.volumeDir(1), "before/100"); err != nil {
		t.Fatal(err)
	}
	c.measureReplacement("damaged page (target: 120 s)", 1, before, release)
	keys.verify()
	c.assertConverged(c.waitForReady())
}

// zeroPagesWith zeroes the pages of a stopped member's database that contain the text.
func zeroPagesWith(volumeDir, text string) error {
	file := filepath.Join(volumeDir, "data", "member", "snap", "db")
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if !bytes.Contains(content, []byte(text)) {
		return fmt.Errorf("%s does not contain %q", file, text)
	}
	for page := range slices.Chunk(content, os.Getpagesize()) {
		if bytes.Contains(page, []byte(text)) {
			clear(page)
		}
	}
	return os.WriteFile(file, content, 0o600)
}
