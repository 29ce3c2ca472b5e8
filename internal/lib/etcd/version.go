package etcd

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
)

// Version is an etcd release, major.minor.patch.
type Version struct{ Major, Minor, Patch int }

var versionPattern = regexp.MustCompile(`^(\d{1,3})\.(\d{1,3})\.(\d{1,3})$`)

// ParseVersion parses a full version such as "3.7.3". It rejects a "v" prefix and any suffix.
func ParseVersion(s string) (Version, error) {
	parts := versionPattern.FindStringSubmatch(s)
	if parts == nil {
		return Version{}, fmt.Errorf("parse etcd version %q: want major.minor.patch", s)
	}
	var n [3]int
	for i := range n {
		n[i], _ = strconv.Atoi(parts[i+1]) // Atoi cannot fail, because the pattern allows at most three digits.
	}
	return Version{n[0], n[1], n[2]}, nil
}

// String returns major.minor.patch.
func (v Version) String() string { return fmt.Sprintf("%d.%d.%d", v.Major, v.Minor, v.Patch) }

// Line returns the release line, such as "3.7".
func (v Version) Line() string { return fmt.Sprintf("%d.%d", v.Major, v.Minor) }

// LineOf returns the release line of a version such as "3.7.3". It returns any other text, such as a line, unchanged.
func LineOf(version string) string {
	if v, err := ParseVersion(version); err == nil {
		return v.Line()
	}
	return version
}

// Compare returns -1, 0 or 1 as v is older than, the same as or newer than w.
func (v Version) Compare(w Version) int {
	return cmp.Or(cmp.Compare(v.Major, w.Major), cmp.Compare(v.Minor, w.Minor), cmp.Compare(v.Patch, w.Patch))
}
