package etcd

import "fmt"

// minUpgradeVersions maps a minor version to its oldest patch release that can be upgraded safely. With older
// releases, removed voters can reappear (upgrade to 3.6), or the log can contain entries that the new version cannot
// read (upgrade to 3.7).
var minUpgradeVersions = map[string]Version{"3.5": {3, 5, 26}, "3.6": {3, 6, 11}}

// oldestDowngrade is the oldest possible downgrade target. etcd supports downgrades since 3.6, and only to the
// previous minor version.
var oldestDowngrade = Version{3, 5, 0}

// ValidateVersionChange returns nil if members can be restarted directly from one version to the other. Otherwise the
// error explains why not, and which intermediate version to use.
func ValidateVersionChange(from, to Version) error {
	switch {
	case from.Major != to.Major:
		return fmt.Errorf("etcd goes from %s to %s by no way that Quorate knows", from, to)
	case from.Minor == to.Minor:
		return nil
	case to.Minor > from.Minor+1:
		return fmt.Errorf("etcd is upgraded one minor release at a time. "+
			"Set spec.version to a release of %d.%d first, and continue when every member runs it", from.Major, from.Minor+1)
	case to.Minor < from.Minor-1:
		return fmt.Errorf("etcd is downgraded one minor release at a time. "+
			"Set spec.version to a release of %d.%d first, and continue when every member runs it", from.Major, from.Minor-1)
	case to.Minor < from.Minor && to.Compare(oldestDowngrade) < 0:
		return fmt.Errorf("etcd %s cannot go back to %s", from, to)
	}
	if floor, ok := minUpgradeVersions[from.Line()]; ok && to.Minor > from.Minor && from.Compare(floor) < 0 {
		return fmt.Errorf("the upgrade from %s to %s is safe only from %s or later. "+
			"Set spec.version to %s or a later release of %s first, and continue when every member runs it",
			from.Line(), to.Line(), floor, floor, from.Line())
	}
	return nil
}
