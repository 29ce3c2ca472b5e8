package docs

import "regexp"

const fileURL = `https://raw\.githubusercontent\.com/[^/]+/[^/]+/v[^/]+/((?:config|charts|docs)/[\w./-]+)`

// cloneRules are the inverse of the rules of hack/prepare, whose tests verify that.
var cloneRules = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`apply -f https://github\.com/\S+/releases/download/\S+/install\.yaml`), "apply -k config/default"},
	{regexp.MustCompile(`kubectl kustomize (\S+) \| sed 's,\S+,' \| kubectl apply -f -`), "kubectl apply -k $1"},
	{regexp.MustCompile(`'https://github\.com/\S+//(config/\S+)\?ref=\S+'`), "$1"},
	{regexp.MustCompile(`<\(curl -fsSL ` + fileURL + `\)`), "$1"},
	{regexp.MustCompile(`curl -fsSL ` + fileURL + ` -o`), "cp $1"},
	{regexp.MustCompile(fileURL), "$1"},
	{regexp.MustCompile(`oci://\S+/(charts/(?:quorate|etcd-cluster)) --version [\w.-]+`), "$1"},
	{regexp.MustCompile(`helm pull (charts/\S+) --untar && cd \S+`), "cd $1"},
	{regexp.MustCompile(`curl -fsSL \S+/kubectl-quorate-\S+\.tar\.gz.*`), "make plugin"},
}

// useClone replaces the addresses of a release with the paths of this clone. The tests run before that release is published,
// and must test this code instead of an earlier release.
func useClone(text string) string {
	for _, rule := range cloneRules {
		text = rule.pattern.ReplaceAllString(text, rule.replacement)
	}
	return text
}
