// Command defects lists the defects of etcd and gRPC-Go that the member works around, and that have no upstream report.
// `make upstream-defects` runs it.
//
// Its only source is the doc comment of each workaround in internal/member, which ends with these lines:
//
//	Affects: etcd 3.5 and 3.6.
//	Reported: https://github.com/etcd-io/etcd/issues/18667
//	Tests: TestLongAuthNames, TestHostileClient/deleted_user.
//
// Affects begins with the project. Reported is optional, and only for a report that covers the whole defect; a related report
// goes into Affects. Tests names the tests that fail without the workaround on an affected release, as `go test -run` takes them.
package main
