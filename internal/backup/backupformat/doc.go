// Package backupformat defines the format of a backup: its manifest and signature, the names of its objects in a
// store, and the result that a Job reports. A backup consists of two objects, the data and the manifest. The manifest
// is written last, and a backup exists only if its manifest does.
//
// The package imports only the standard library, because the operator uses it and must not link a cloud SDK. The
// sibling packages store, stream and job do the I/O.
package backupformat
