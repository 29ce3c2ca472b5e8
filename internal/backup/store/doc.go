// Package store reads and writes objects in S3 and S3-compatible services, Google Cloud Storage, Azure Blob Storage,
// or a directory. A store is configured by a URL and a directory of credentials. Transient failures are repeated
// until the store has made no progress for some time, so callers need no loop. Writes are atomic.
// An error names the location, the cause and the fix, and never contains a credential.
//
// This is the only package that imports cloud SDKs and gocloud.dev.
package store
