package host

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestCheckDisk(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "not", "there", "yet")
	if err := checkDisk(1, dir); err != nil {
		t.Error(err)
	}
	if err := checkDisk(math.MaxUint64, dir); err == nil || !strings.Contains(err.Error(), dir) {
		t.Errorf("got %v, want an error that names %s", err, dir)
	}
}

func TestCheckMemory(t *testing.T) {
	for text, want := range map[string]string{
		"MemTotal:       25165824 kB\nMemFree: 1 kB\n": "",
		"MemTotal:        2097152 kB\nMemFree: 1 kB\n": "2.0 GiB",
	} {
		file := filepath.Join(t.TempDir(), "meminfo")
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		err := checkMemory(file)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestGoCachesWithSpaces(t *testing.T) {
	cache := filepath.Join(t.TempDir(), "build cache")
	t.Setenv("GOCACHE", cache)
	if got, err := goCaches(); err != nil || !slices.Contains(got, cache) {
		t.Errorf("got %q, %v; want %q among them", got, err, cache)
	}
}
