// Package stored tests that this build reads the volumes, backups and segments of earlier builds.
//
// Each file in testdata was written once, and must never be changed or deleted. If a test fails, fix the reader. Add a
// file for each minor release, and for each new format:
//
//	go test ./test/stored -run TestStoredFixtures -add v0.2.0
//
// The keys in those files protect nothing else.
package stored
