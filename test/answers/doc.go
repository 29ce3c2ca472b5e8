// Package answers sends the same requests to a member and to plain etcd of the same version, as each kind of caller.
//
// differences.txt lists every answer that differs, with its reason. If the test finds another one, it prints the line for that
// file. Add the line only if the difference is intended. Otherwise, fix the member.
package answers
