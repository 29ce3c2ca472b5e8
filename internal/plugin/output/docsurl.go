package output

import "github.com/quorate/quorate/internal/lib/version"

// DocsURL returns the URL of a documentation page, such as "restore.md#from-a-store". Messages link to URLs, because
// users do not have a clone of the repository.
func DocsURL(page string) string {
	return version.FileURL("docs/" + page)
}
