// Command krew packages the plugin `kubectl quorate` for Krew: one archive for each platform, and a manifest with
// their URLs and checksums. It does not compile the plugin, but expects a directory with binaries named
// kubectl-quorate-OS-ARCH, and with the licenses of their dependencies in licenses-OS-ARCH.
//
// The subdirectory tool pins Krew itself, for the test.
package main
