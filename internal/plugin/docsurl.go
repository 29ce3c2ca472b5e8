package plugin

// docsURL returns the URL of a documentation page, such as "restore.md#from-a-store". Messages link to URLs, because
// users do not have a clone of the repository.
func docsURL(page string) string {
	return "https://github.com/quorate/quorate/blob/main/docs/" + page
}
