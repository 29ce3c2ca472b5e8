package member

import (
	"math"
	"os"
	"path/filepath"
	"testing"
)

func TestMemoryLimit(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "memory.max")
	for text, want := range map[string]int64{"536870912\n": 512 << 20, "max\n": math.MaxInt64, "": math.MaxInt64} {
		must(t, os.WriteFile(file, []byte(text), 0o600))
		if got := readMemoryLimit([]string{file + "-v1", file}); got != want {
			t.Errorf("%q: %d", text, got)
		}
	}
}
