// Command modules compares the dependency versions that go.mod files require. A package is compiled once for each
// version, so modules that share a build cache should all require the highest version that one of them needs.
//
//	modules FILE...          print the differences, and exit with 1 if there are any
//	modules -align FILE...   upgrade all files to the highest versions
//
// Each FILE is a go.mod, or a copy of the current directory's go.mod under another name.
package main
