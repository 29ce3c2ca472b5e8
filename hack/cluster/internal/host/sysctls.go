package host

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
)

// modifiedSysctls are the host-wide kernel settings that a starting kubelet or RaiseInotifyLimit changes.
var modifiedSysctls = []string{
	"vm/overcommit_memory", "vm/panic_on_oom", "kernel/panic", "kernel/panic_on_oops",
	"kernel/keys/root_maxkeys", "kernel/keys/root_maxbytes", inotifySysctl,
}

// inotifySysctl limits the inotify instances per user. Each node uses about ten as root. With the kernel's default of
// 128, the kubelets of a third cluster exit at startup, and only their logs show why.
const (
	inotifySysctl       = "fs/inotify/max_user_instances"
	minInotifyInstances = 1024
)

// RaiseInotifyLimit raises the limit on inotify instances to minInotifyInstances if it is lower. RestoreSettings
// reverts the change.
func RaiseInotifyLimit() error { return raiseInotifyLimit(sysctlRoot) }

func raiseInotifyLimit(root string) error {
	path := filepath.Join(root, inotifySysctl)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", inotifySysctl, err)
	}
	if current, err := strconv.Atoi(strings.TrimSpace(string(text))); err == nil && current >= minInotifyInstances {
		return nil
	}
	if err := os.WriteFile(path, []byte(strconv.Itoa(minInotifyInstances)), 0o644); err != nil {
		return fmt.Errorf("raise %s: %w", inotifySysctl, err)
	}
	return nil
}

const sysctlRoot = "/proc/sys"

// controllersSuffix is appended to the path of the saved sysctls to name the file with the saved cgroup controllers.
const controllersSuffix = ".controllers"

// SaveSettings writes the kernel settings that the cluster will change to path, unless the file exists.
func SaveSettings(path string) error {
	return errors.Join(saveSysctls(sysctlRoot, path), cgroup.SaveControllers(path+controllersSuffix))
}

func saveSysctls(root, path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	values := map[string]string{}
	for _, name := range modifiedSysctls {
		if text, err := os.ReadFile(filepath.Join(root, name)); err == nil {
			values[name] = strings.TrimSpace(string(text))
		}
	}
	text, err := json.MarshalIndent(values, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(path, append(text, '\n'), 0o644); err != nil {
		return fmt.Errorf("remember the kernel's settings: %w", err)
	}
	return nil
}

// RestoreSettings restores the settings that SaveSettings wrote to path. It does nothing if the file does not exist.
func RestoreSettings(path string) error {
	return errors.Join(restoreSysctls(sysctlRoot, path), cgroup.RestoreControllers(path+controllersSuffix))
}

func restoreSysctls(root, path string) error {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	values := map[string]string{}
	if err := json.Unmarshal(text, &values); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	for name, value := range values {
		if err := os.WriteFile(filepath.Join(root, name), []byte(value), 0o644); err != nil {
			return fmt.Errorf("restore %s: %w", name, err)
		}
	}
	return nil
}
