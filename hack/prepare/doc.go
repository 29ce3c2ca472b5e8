// Command prepare edits the checkout in the current directory for a release. `make release-prepare` runs it. It is safe to repeat.
//
// It sets the version, dates the changelog, gives the guides the repository and the registry, and makes them work without a clone:
//
//   - A command that names a file, a kustomization or a chart of the clone gets the address of the release. test/docs has the inverse,
//     so that the tests of the guides run without a published release.
//   - Text that is true only until the first release has its replacement next to it, in comments that readers do not see.
//     The replacement may be empty, or have lines of its own: <!-- before release -->OLD<!-- after release NEW-->
//
// It changes nothing if a guide would still say that there is no release, or would need a clone in a section that does not mention one.
// With -check, it fails instead of changing a file.
package main
