// Package pty gives tests on Linux a pseudo-terminal.
package pty
