// Package fixedreleases replaces the list of etcd releases with one that never changes. Tests that spell out the patches
// that Quorate chooses import it for this effect, so that a new patch of etcd changes no story and no golden file.
package fixedreleases

import "github.com/quorate/quorate/internal/lib/etcd"

func init() {
	etcd.SetReleasesForTests(`
		3.5.26 upgradable
		3.5.33 fixes CVE-2026-73499
		3.5.35 published
		3.6.11 upgradable
		3.6.14 fixes CVE-2026-73499
		3.6.16 published
		3.7.1 fixes CVE-2026-73499
		3.7.2 published
		3.7.3 published`)
}
