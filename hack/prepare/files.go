package main

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	// versionedFilePattern matches the sources in which the version means this release. In other files, it is an example or test data.
	versionedFilePattern = regexp.MustCompile(`^((charts|config|docs)/.*\.yaml|hack/make/images\.mk|test/e2e/operator_test\.go|test/docker/cluster_test\.go)$`)
	// linkFiles get the links of the release, but not its version.
	linkFiles = []string{"CONTRIBUTING.md", ".github/ISSUE_TEMPLATE/config.yml"}

	chartVersionPattern = regexp.MustCompile(`(?m)^version: .*`)
	apiModulePattern    = regexp.MustCompile(`(/quorate/api) v\S+`)
	unreleasedPattern   = regexp.MustCompile(`(?m)^## .*Unreleased.*`)
	sourcesPattern      = regexp.MustCompile(`(?s)\nappVersion: (\S+).*\nsources: \[https://github\.com/(\S+)\].*\n +registry: (\S+)`)
	installPattern      = regexp.MustCompile(`(?s)oci://(\S+)/charts/quorate .*https://github\.com/(\S+)/releases/download/\S+/install\.yaml`)
)

// preparation is the change from one release to the next.
type preparation struct {
	// sources has the current version, and the registry of the manifests and charts. That stays, because `make images` uses it,
	// and the build of a release replaces it.
	sources release
	// guides has the names in the guides and in all links, which an earlier preparation may have changed.
	guides release
	next   release
	date   string
}

// prepareFiles returns the new content of the files that change.
func prepareFiles(files map[string]string, next release, date string) (map[string]string, error) {
	match := sourcesPattern.FindStringSubmatch(files["charts/quorate/Chart.yaml"] + files["charts/quorate/values.yaml"])
	if match == nil {
		return nil, errors.New("charts/quorate lacks appVersion, sources or image.registry; run this at the root of the repository")
	}
	p := preparation{sources: release{match[1], match[2], match[3]}, next: next, date: date}
	p.guides = p.sources
	if match := installPattern.FindStringSubmatch(files["docs/install.md"]); match != nil {
		p.guides.registry, p.guides.repository = match[1], match[2]
	}
	changed := map[string]string{}
	var problems []error
	for _, path := range slices.Sorted(maps.Keys(files)) {
		text, err := p.prepareFile(path, files[path])
		if problems = append(problems, err); text != files[path] {
			changed[path] = text
		}
	}
	return changed, errors.Join(problems...)
}

func (p preparation) prepareFile(path, text string) (string, error) {
	switch {
	case guidePattern.MatchString(path):
		return p.preparePage(path, text)
	case path == "CHANGELOG.md":
		return dateChangelog(text, p.next.version, p.date)
	case path == "go.mod", path == "go.work":
		return apiModulePattern.ReplaceAllString(text, "$1 "+p.next.version), nil
	case slices.Contains(linkFiles, path):
		return replaceLinks(text, p.guides, p.next), nil
	case strings.HasSuffix(path, "/Chart.yaml"):
		text = chartVersionPattern.ReplaceAllString(text, "version: "+p.next.version[1:])
	}
	// Users apply manifests such as the alerts straight from the repository.
	return replaceVersion(replaceLinks(text, p.guides, p.next), p.sources.version, p.next.version), nil
}

// replaceNames changes the registry and the links.
func replaceNames(text string, current, next release) string {
	return replaceLinks(replaceWord(text, current.registry, next.registry), current, next)
}

// replaceLinks changes the addresses of the repository. The path of the Go module stays.
func replaceLinks(text string, current, next release) string {
	for _, host := range []string{"https://github.com/", "https://raw.githubusercontent.com/"} {
		text = replaceWord(text, host+current.repository, host+next.repository)
	}
	return text
}

// replaceVersion also changes the tags of member images, which continue after the version.
func replaceVersion(text, current, next string) string {
	return replaceWord(strings.ReplaceAll(text, current+"-etcd", next+"-etcd"), current, next)
}

// replaceWord skips the occurrences that are the beginning of a longer name.
func replaceWord(text, word, replacement string) string {
	return regexp.MustCompile(regexp.QuoteMeta(word)+`([^\w-]|$)`).ReplaceAllString(text, replacement+"$1")
}

// dateChangelog gives the section Unreleased the version and the date. A release candidate leaves it, and takes its notes from there.
func dateChangelog(text, version, date string) (string, error) {
	if regexp.MustCompile(`(?m)^## ` + regexp.QuoteMeta(version[1:]) + ` \([0-9-]{10}\)$`).MatchString(text) {
		return text, nil
	}
	heading := unreleasedPattern.FindString(text)
	switch {
	case heading == "":
		return text, fmt.Errorf("CHANGELOG.md has no section for %s. Describe the changes below a heading \"## Unreleased\"", version)
	case strings.Contains(version, "-"):
		return text, nil
	}
	return strings.Replace(text, heading, fmt.Sprintf("## %s (%s)", version[1:], date), 1), nil
}
