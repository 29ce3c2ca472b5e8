package etcd

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

//go:embed releases.txt
var releasesText string

var releases = mustParseReleases(releasesText)

// releaseList is the content of releases.txt.
type releaseList struct {
	published  []Version          // ascending
	upgradable map[string]Version // by line
	advisories []advisory
}

// advisory describes vulnerabilities of the patches of one line that are older than fixedIn.
type advisory struct {
	fixedIn Version
	text    string
}

func mustParseReleases(text string) releaseList {
	list := releaseList{upgradable: map[string]Version{}}
	for row := range strings.SplitSeq(text, "\n") {
		if row = strings.TrimSpace(row); row == "" || row[0] == '#' {
			continue
		}
		version, fact, _ := strings.Cut(row, " ")
		v, err := ParseVersion(version)
		switch fixed, isFix := strings.CutPrefix(fact, "fixes "); {
		case err != nil:
			panic(fmt.Sprintf("releases.txt: %v", err))
		case fact == "published":
			list.published = append(list.published, v)
		case fact == "upgradable":
			list.upgradable[v.Line()] = v
		case isFix:
			list.advisories = append(list.advisories, advisory{v, fixed})
		default:
			panic(fmt.Sprintf("releases.txt: %q: want published, upgradable or fixes after the version", row))
		}
	}
	slices.SortFunc(list.published, Version.Compare)
	return list
}

// SetReleasesForTests replaces the content of releases.txt. It must be called before any test starts.
func SetReleasesForTests(text string) { releases = mustParseReleases(text) }

// PublishedReleases returns the releases for which this build of Quorate publishes a member image, oldest first.
func PublishedReleases() []Version { return slices.Clone(releases.published) }

// Published reports whether this build of Quorate publishes a member image for the release.
func (v Version) Published() bool { return slices.Contains(releases.published, v) }

// DefaultRelease returns the newest published patch of a line such as "3.6". It returns false for any other text.
func DefaultRelease(line string) (Version, bool) {
	for _, v := range slices.Backward(releases.published) {
		if v.Line() == line {
			return v, true
		}
	}
	return Version{}, false
}

// SupportedLines returns the release lines that this build of Quorate can run, oldest first.
func SupportedLines() []string {
	var lines []string
	for _, v := range releases.published {
		lines = append(lines, v.Line())
	}
	return slices.Compact(lines)
}

// Supported reports whether this build of Quorate can run the version. A patch that is not published needs a member
// image that the user has built.
func (v Version) Supported() bool {
	return slices.ContainsFunc(releases.published, func(p Version) bool { return p.Major == v.Major && p.Minor == v.Minor })
}

// Vulnerabilities describes the known vulnerabilities of the release. The DefaultRelease of its line has none.
func (v Version) Vulnerabilities() (texts []string) {
	for _, a := range releases.advisories {
		if v.Compare(a.fixedIn) < 0 && v.Line() == a.fixedIn.Line() {
			texts = append(texts, a.text)
		}
	}
	return texts
}
