package etcd

import "fmt"

// firstFixedVersions maps a minor version to its first release without known vulnerabilities. The source is etcd's
// security advisories.
var firstFixedVersions = map[string]Version{"3.5": {3, 5, 33}, "3.6": {3, 6, 14}, "3.7": {3, 7, 1}}

// DescribeVulnerabilities returns a warning that lists the known vulnerabilities of v and the release that fixes them,
// or "" if none are known.
func DescribeVulnerabilities(v Version) string {
	firstFixed, known := firstFixedVersions[v.Line()]
	if !known || v.Compare(firstFixed) >= 0 {
		return ""
	}
	return fmt.Sprintf("etcd %s has known vulnerabilities (CVE-2026-73499: watches get around authorization; TLS handshakes exhaust a member). "+
		"Set spec.version to %s or a later release of %s.",
		v, firstFixed, v.Line())
}
