// Package storeserver provides a real S3 server for tests: versitygw, backed by a directory. With the build tag stores,
// it also starts versitygw and SeaweedFS on loopback.
//
// Options.Args returns the server's arguments, and NewCertificate creates its certificate. Tests access the stored
// data in two ways: Client uses the S3 API, and DataDir changes the files directly to simulate bit rot and a full
// disk. The subpackage relay limits a server's bandwidth, network adds latency and throttling, and bucket is a cheap stand-in.
//
// The package does not depend on Kubernetes. test/e2e runs the server in a pod, and this package's tests run it on
// loopback with the same arguments and client. It imports the standard library and the AWS SDK, and only tests import it.
package storeserver
