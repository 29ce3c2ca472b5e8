// Package writeback writes large files with little effect on the latency of other processes that use the same disk. It
// imports no other Quorate package.
package writeback
