package backupformat

import (
	"path"
	"regexp"
	"strings"
)

// Series is the common name prefix of a schedule's backups, such as prod/demo/nightly-. The scheduled time
// (yyyymmddhhmm) and the owner's UID follow it. The empty Series matches every name, and one that ends with a slash
// matches every name in that directory.
type Series string

var seriesSuffixPattern = regexp.MustCompile(`^[0-9]{12}[.][-0-9a-f]{36}$`)

// Has reports whether the named backup belongs to the series. For example, nightly- does not match the backups of
// nightly-two-.
func (s Series) Has(name Name) bool {
	rest, ok := strings.CutPrefix(string(name), string(s))
	return ok && (s == "" || strings.HasSuffix(string(s), "/") || seriesSuffixPattern.MatchString(rest))
}

// Dir returns the directory of the series' backups with a trailing slash, or "" for the root of the store.
func (s Series) Dir() string {
	if dir := path.Dir(string(s)); dir != "." {
		return dir + "/"
	}
	return ""
}
