package backupformat

import (
	"path"
	"regexp"
	"strings"
)

// Series is what the names of a schedule's backups begin with, such as
// prod/demo/nightly-; a slot follows, as yyyymmddhhmm, and the owner's UID. The empty one
// has all names.
type Series string

var slotAndOwner = regexp.MustCompile(`^[0-9]{12}([.][-0-9a-f]{36})?$`)

// Has says whether a name is one of the series. nightly- has nothing of nightly-two-.
func (s Series) Has(name string) bool {
	rest, ok := strings.CutPrefix(name, string(s))
	return ok && (s == "" || slotAndOwner.MatchString(rest))
}

// Folder is the one that its backups lie in, with the slash behind it; empty for the
// whole store.
func (s Series) Folder() string {
	if folder := path.Dir(string(s)); folder != "." {
		return folder + "/"
	}
	return ""
}
