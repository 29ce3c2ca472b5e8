// Package page has what a browser loads to show the explorer: index.html, main.js and main.css; and the licenses
// of the packages in them.
//
// They are made from src by `make page`, and committed, so that building Quorate needs no npm.
//
// index.html is a template of html/template. Its one value is the nonce that the Content-Security-Policy
// allows for styles: {{.}}.
package page

import (
	"embed"
	"io/fs"
)

//go:embed dist
var dist embed.FS

// Files are the page's files, without a folder before them.
var Files, _ = fs.Sub(dist, "dist") // it fails only for a name that is not valid
