package session

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// ResourceType is the type of the object that an argument names.
type ResourceType struct{ singular, short, version, group string }

// The types of objects that arguments name.
var (
	Clusters     = ResourceType{"etcdcluster", "etcd", v1alpha1.GroupVersion.Version, v1alpha1.GroupName}
	Backups      = ResourceType{"etcdbackup", "", v1alpha1.GroupVersion.Version, v1alpha1.GroupName}
	Pods         = ResourceType{"pod", "po", "v1", ""}
	Secrets      = ResourceType{"secret", "", "v1", ""}
	StatefulSets = ResourceType{"statefulset", "sts", "v1", "apps"}
)

// ParseName returns the name in an argument of the form NAME or TYPE/NAME, as kubectl accepts it. Any other prefix is
// a usage error: it may be meant as a namespace, and ignoring it would select the wrong object.
func (t ResourceType) ParseName(arg string) (string, error) {
	prefix, name, hasPrefix := strings.Cut(arg, "/")
	switch {
	case strings.HasPrefix(arg, "-"):
		return "", misplacedFlagError(arg)
	case !hasPrefix:
		return arg, nil
	case prefix == "" || name == "" || strings.Contains(name, "/"):
		return "", exit.UsageErrorf("%q is neither NAME nor %s/NAME, so nothing was done. Use -n to select a namespace", arg, t.singular)
	case !t.isNamed(prefix):
		return "", exit.UsageErrorf("%q is neither NAME nor %s/NAME, so nothing was done. If %s is a namespace, write: %s -n %s",
			arg, t.singular, prefix, name, prefix)
	}
	return name, nil
}

func (t ResourceType) isNamed(text string) bool {
	resource, group, _ := strings.Cut(strings.ToLower(text), ".")
	return resource != "" && slices.Contains([]string{t.singular, t.singular + "s", t.short}, resource) &&
		slices.Contains([]string{"", t.group, t.version + "." + t.group}, group)
}

// CheckNoTargetFlags returns a usage error if the arguments for another program contain a kubectl flag that selects
// the target. Arguments after a further -- are no flags.
func CheckNoTargetFlags(args []string) error {
	for _, arg := range args {
		if arg == "--" {
			break
		}
		name, _, _ := strings.Cut(arg, "=")
		if strings.HasPrefix(name, "-n") || strings.HasPrefix(name, "--etcd-") ||
			slices.Contains([]string{"--namespace", "--context", "--kubeconfig", "--server", "--as"}, name) {
			return misplacedFlagError(name)
		}
	}
	return nil
}

func misplacedFlagError(flag string) error {
	return exit.UsageErrorf("the flag %s has no effect after --, so nothing was done. Put it before the --", flag)
}
