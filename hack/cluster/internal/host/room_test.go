package host

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestFullDiskIsNamed(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "not", "there", "yet")
	if err := checkDisk(1, folder); err != nil {
		t.Error(err)
	}
	if err := checkDisk(math.MaxUint64, folder); err == nil || !strings.Contains(err.Error(), folder) {
		t.Errorf("got %v, want a complaint about %s", err, folder)
	}
}

func TestSmallMemoryIsNamed(t *testing.T) {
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
