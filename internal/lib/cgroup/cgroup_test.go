package cgroup

import (
	"os"
	"path/filepath"
	"testing"
)

func TestMemoryLimit(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "memory.max")
	for text, want := range map[string]int64{"536870912\n": 512 << 20, "max\n": Unlimited, "9223372036854771712\n": Unlimited, "": Unlimited} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := readLimit(file+"-v1", file); got != want {
			t.Errorf("%q: %d", text, got)
		}
	}
}
