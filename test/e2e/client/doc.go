// Command client is the etcd client that end-to-end tests run in a pod. It puts a key, gets a key, or writes
// continuously through the client Service, with the Secret <name>-client-tls mounted at /tls. Tests read its output.
//
// The application subcommand writes, watches and holds a lock through one client, while its etcd is moved.
// The keep-members subcommand is the pre-upgrade hook of the stand-in for Bitnami's chart.
// The relay subcommand simulates a slow link to a store: it proxies connections at no more than --rate. When the
// command is started with a member's arguments, it acts as a malicious member.
package main
