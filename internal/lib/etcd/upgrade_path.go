package etcd

// minUpgradeVersions maps a minor version to its oldest patch release that can be upgraded safely. With older
// releases, removed voters can reappear (upgrade to 3.6), or the log can contain entries that the new version cannot
// read (upgrade to 3.7).
var minUpgradeVersions = map[string]Version{"3.5": {3, 5, 26}, "3.6": {3, 6, 11}}

var defaultReleases = map[string]Version{"3.5": {3, 5, 35}, "3.6": {3, 6, 16}, "3.7": {3, 7, 3}}

// DefaultRelease returns the release of a line such as "3.6" for which this build of Quorate publishes a member image.
func DefaultRelease(line string) (Version, bool) {
	v, ok := defaultReleases[line]
	return v, ok
}

// UpgradePath returns the releases that members must run, in order, to get from one version to a newer or an older one.
// The last is to, and the others are default releases. It returns nil if either version is not supported.
func UpgradePath(from, to Version) []Version {
	if !from.Supported() || !to.Supported() {
		return nil
	}
	via := from
	switch {
	case to.Minor > from.Minor && from.Compare(minUpgradeVersions[from.Line()]) < 0: // A patch release of the same line comes first.
	case to.Minor > from.Minor+1:
		via.Minor++
	case to.Minor < from.Minor-1:
		via.Minor--
	default:
		return []Version{to}
	}
	via = defaultReleases[via.Line()]
	return append([]Version{via}, UpgradePath(via, to)...)
}
