// Command load is a small etcd client for the demo and the benchmarks. It can put and get a key, list the members,
// transfer leadership, check for lost writes, fill a database, and compare the write throughput of two clusters. It
// runs in a pod that mounts the Secret <name>-client-tls.
package main
