// Package catchup sends a watch the events that it has missed, from etcd's database. etcd would read the whole remaining history
// again for every thousand revisions, while all writes wait.
//
// A stream stands between etcd's watch service and the client. etcd validates, authorizes, numbers and cancels each watch as always,
// but starts it at the present, and never waits for the client. The stream queues what etcd sends:
//
//   - A watch is behind if it has asked for an old revision, or if the queue had no room for one of its events.
//   - While it is behind, etcd's events for it are dropped, and only say how far the history must be read.
//   - Once the history is read that far, etcd's events are queued again.
//
// A watch thus has one position, and each revision reaches it from exactly one of the two sources. See docs/decisions/0088-lists-and-watches.md.
//
// Affects: etcd 3.5, 3.6 and 3.7 (https://github.com/etcd-io/etcd/issues/22264).
// Tests: TestReadsEqualEtcd, TestWatchesCatchUp.
package catchup
