package etcd

// UpgradePath returns the releases that members must run, in order, to get from one version to a newer or an older one.
// The last is to, and the others are default releases. It returns nil if either version is not supported.
func UpgradePath(from, to Version) []Version {
	if !from.Supported() || !to.Supported() {
		return nil
	}
	via := from
	switch {
	case to.Minor > from.Minor && from.Compare(releases.upgradable[from.Line()]) < 0: // A patch release of the same line comes first.
	case to.Minor > from.Minor+1:
		via.Minor++
	case to.Minor < from.Minor-1:
		via.Minor--
	default:
		return []Version{to}
	}
	via, _ = DefaultRelease(via.Line())
	return append([]Version{via}, UpgradePath(via, to)...)
}
