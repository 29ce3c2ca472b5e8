// Package plugin implements `kubectl quorate`.
//
// The plugin acts with the user's own permissions. It reads objects, writes the same fields and annotations that a user
// could write with kubectl, and reaches etcd through port-forwards. It is optional, and imports no package of the
// operator. Its decisions depend on status fields and on the constants in api/reason, never on the text of a message.
//
// This package assembles the root command. Each of the following packages imports only those listed after it:
//
//   - commands/...: the commands, grouped by topic. They do not import each other.
//   - keysource: the current and past keys of an etcd.
//   - storejob: backups, and the temporary Jobs that read their stores.
//   - etcdconn: connections to etcd through the API server.
//   - session: the Kubernetes clients, confirmation prompts and waiting.
//   - etcdcluster: the conditions, members and object names of an EtcdCluster.
//   - output and exit: text formatting and exit codes.
package plugin
