package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	guidePattern = regexp.MustCompile(`^(README|docs/[^/]+|charts/[^/]+/README)\.md$`)
	// clonePages are for readers who work in a clone, so their commands stay.
	clonePages = []string{"docs/benchmarks.md", "docs/demo.md", "docs/releasing.md"}

	passagePattern = regexp.MustCompile(`(?s)<!-- before release -->.*?<!-- after release\s(.*?)\n?-->`)
	blockPattern   = regexp.MustCompile("(?s)```.*?```")
	codePattern    = regexp.MustCompile(blockPattern.String() + "|`[^`\n]+`")

	noReleasePattern = regexp.MustCompile(`(?i)no release has been published|(Quorate|it) has no release|no release yet|no images are published|` +
		`once a release is published|<!-- (before|after) release`)
	cloneCommandPattern = regexp.MustCompile(`(^|&&)\s*make |(^|[\s=('"])(\./)?(bin|charts|cmd|config|dist|docs|hack)/`)
	headingPattern      = regexp.MustCompile(`^#+ `)
)

// preparePage changes versions only in code, because a sentence may be about an earlier release.
func (p preparation) preparePage(path, text string) (string, error) {
	text = passagePattern.ReplaceAllString(text, "$1")
	if claim := noReleasePattern.FindString(strings.Join(strings.Fields(codePattern.ReplaceAllString(text, "")), " ")); claim != "" {
		return text, fmt.Errorf("%s says %q. Reword it, or mark it as hack/prepare/doc.go describes", path, claim)
	}
	if slices.Contains(clonePages, path) { // Their sentences may explain the default names.
		return blockPattern.ReplaceAllStringFunc(text, func(block string) string { return replaceNames(block, p.guides, p.next) }), nil
	}
	text = replaceNames(text, p.guides, p.next)
	rules := p.commandRules()
	text = codePattern.ReplaceAllStringFunc(text, func(code string) string {
		code = replaceVersion(code, p.sources.version, p.next.version)
		for _, rule := range rules {
			code = rule.pattern.ReplaceAllString(code, rule.replacement)
		}
		return code
	})
	return text, checkNeedsNoClone(path, text)
}

type rule struct {
	pattern     *regexp.Regexp
	replacement string
}

// commandRules returns the changes of commands, in the order in which they apply.
func (p preparation) commandRules() (rules []rule) {
	const file, chart = `((?:config|charts|docs)/[\w./-]+\.yaml)`, `(quorate|etcd-cluster)`
	var (
		r          = p.next
		installURL = "https://github.com/" + r.repository + "/releases/download/" + r.version + "/install.yaml"
		filesURL   = "https://raw.githubusercontent.com/" + r.repository + "/" + r.version + "/"
		chartsURL  = "oci://" + r.registry + "/charts"
	)
	for _, pair := range [][2]string{
		{`apply -k config/default\b`, "apply -f " + installURL},
		{`- \.\./quorate/config/default\b`, "- " + installURL},
		{`-k (config/[\w/-]+)`, "-k 'https://github.com/" + r.repository + "//$1?ref=" + r.version + "'"},
		// These flags take no URL.
		{`(kubectl quorate [^|\n]*-f|--patch-file) ` + file, "$1 <(curl -fsSL " + filesURL + "$2)"},
		{`( -f| --values) ` + file, "$1 " + filesURL + "$2"},
		{`\bcp ` + file + ` (\S+\.yaml)`, "curl -fsSL " + filesURL + "$1 -o $2"},
		{`\bcd charts/` + chart + `\n`, "helm pull charts/$1 --untar && cd $1\n"},
		// Without a version, Helm would take the newest release, and would not find a release candidate.
		{`(helm [^|\n]*? )(?:` + regexp.QuoteMeta(chartsURL) + `|charts)/` + chart + "(?: --version [\\w.-]+)?([\\s`)])",
			"${1}" + chartsURL + "/$2 --version " + r.version[1:] + "$3"},
		{`(repository: ` + regexp.QuoteMeta(chartsURL) + `.*\n +version: )\S+`, "${1}" + r.version[1:]},
	} {
		rules = append(rules, rule{regexp.MustCompile(pair[0]), pair[1]})
	}
	if r.registry != p.sources.registry {
		// These kustomizations name images. kubectl reads them from the sources, which have another registry.
		rules = append(rules, rule{regexp.MustCompile(`kubectl apply -k ('\S+//config/(?:namespaced|explorer)\S*')`),
			"kubectl kustomize $1 | sed 's," + regexp.QuoteMeta(p.sources.registry) + "," + r.registry + ",' | kubectl apply -f -"})
	}
	return rules
}

// checkNeedsNoClone reports the shell commands that need a clone, unless their section has mentioned one.
func checkNeedsNoClone(path, text string) (err error) {
	var inBlock, isShell, mentionsClone bool
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		switch info, isFence := strings.CutPrefix(line, "```"); {
		case isFence:
			inBlock, isShell = !inBlock, info == "sh" || strings.HasPrefix(info, "sh ")
		case !inBlock:
			mentionsClone = mentionsClone && !headingPattern.MatchString(line) || strings.Contains(strings.ToLower(line), "in a clone")
		case isShell && !mentionsClone:
			if command, _, _ := strings.Cut(" "+line, " #"); cloneCommandPattern.MatchString(command) {
				err = errors.Join(err, fmt.Errorf("%s: %q needs a clone. Write \"in a clone\" before it, or add a rule to hack/prepare/pages.go", path, line))
			}
		}
	}
	return err
}
