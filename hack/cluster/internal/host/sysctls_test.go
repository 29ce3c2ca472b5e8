package host

import (
	"os"
	"path/filepath"
	"testing"
)

func TestSaveAndRestoreSysctls(t *testing.T) {
	root := t.TempDir()
	name := filepath.Join(root, "kernel", "panic")
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	setSysctl := func(value string) {
		if err := os.WriteFile(name, []byte(value), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(t.TempDir(), "settings.json")
	setSysctl("0\n")
	for range 2 { // the second call must not save the value that the kubelet has set
		if err := saveSysctls(root, file); err != nil {
			t.Fatal(err)
		}
		setSysctl("10\n")
	}
	if err := restoreSysctls(root, file); err != nil {
		t.Fatal(err)
	}
	if got, _ := os.ReadFile(name); string(got) != "0" {
		t.Errorf("got %q", got)
	}
	if err := restoreSysctls(root, file+".missing"); err != nil {
		t.Errorf("without saved settings: %v", err)
	}
}

func TestInotifyLimitIsNeverLowered(t *testing.T) {
	root := t.TempDir()
	name := filepath.Join(root, inotifySysctl)
	if err := raiseInotifyLimit(root); err != nil {
		t.Fatalf("a kernel without the setting: %v", err)
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	for initial, want := range map[string]string{"128\n": "1024", "8192\n": "8192\n"} {
		if err := os.WriteFile(name, []byte(initial), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := raiseInotifyLimit(root); err != nil {
			t.Fatal(err)
		}
		if got, _ := os.ReadFile(name); string(got) != want {
			t.Errorf("%q became %q, want %q", initial, got, want)
		}
	}
}
