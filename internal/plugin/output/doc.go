// Package output formats text for the terminal: errors, wrapped paragraphs, suggested commands and documentation links.
package output
