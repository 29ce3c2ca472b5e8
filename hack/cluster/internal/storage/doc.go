// Package storage creates volumes whose size is enforced. Each is a sparse file with XFS on a loop device, mounted
// below its node's directory. Writes to a full volume fail with ENOSPC, and a volume can be expanded while it is in use.
package storage
