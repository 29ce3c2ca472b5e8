// Command linearizability checks a history that test/e2e/client recorded. It uses porcupine and the model of etcd's own
// robustness tests.
//
//	go run -C test/linearizability . FILE
//
// FILE contains a History as JSON. The command exits with code 1 if the history is not linearizable or an acknowledged
// write is missing. If possible, it writes a visualization of the failure to FILE.html.
//
// It does not validate watches: the history's events come from a watch, and are its only record of the applied writes.
// The command in the folder robustness validates watches against the members' WALs.
//
// This is a separate module because etcd's test framework depends on etcdctl, etcdutl and other modules that should not
// become dependencies of Quorate.
package main
