// Package page embeds the explorer's static files: index.html, main.js, main.css, the icon, and the licenses of the
// bundled packages.
//
// `make page` builds them from src. They are committed, so that building Quorate does not need npm.
//
// The server replaces two placeholders in index.html: {{.Nonce}} with the nonce that the Content-Security-Policy allows
// for styles, and {{.Docs}} with the address of the documentation.
package page

import (
	"embed"
	"io/fs"
)

//go:embed dist
var dist embed.FS

// Files contains the page's files at its root.
var Files, _ = fs.Sub(dist, "dist") // Sub fails only for an invalid name.
