// Package fault lets tests inject a fault into one of the operator's writes to Kubernetes, to etcd or to an agent.
// It has no effect unless the binary is built with the tag "faults".
//
// Every write gets a number and a name. For example, "PATCH statefulsets/demo#2" is the second write of that kind since
// the process started, not counting rejected writes. These environment variables control the package:
//
//	QUORATE_FAULT       WRITE:MODE, where WRITE is the number or name of a write, and MODE is one of:
//	                      fail  the request is not sent
//	                      lose  the request is sent, and its response is dropped
//	                      die   the request is sent, and the process exits with code 137
//	QUORATE_FAULT_ONCE  A marker file that is created when the fault is injected. It prevents a second
//	                    injection, even after the process restarts.
//	QUORATE_WRITES      A log file with one line per write: number, name and result, separated by tabs.
package fault
