// Command peer runs one of etcd's own tools in a benchmark pod, as a baseline for Quorate's backup and restore,
// and prints the duration:
//
//	peer save FILE ARGS...               etcdctl ARGS... snapshot save FILE
//	peer restore FILE DIR NAME BUMP      etcdutl snapshot restore FILE --data-dir DIR --bump-revision BUMP --mark-compacted
//
// The image contains the etcdctl binary. etcdutl is called as a library, which members also use to restore.
// The command imports no Quorate package.
package main
