// Package provision is the cluster's storage provisioner. For PVCs of the default StorageClass it creates local
// volumes on the node that the scheduler chose. It also expands and deletes them.
//
// It runs as one process on the host rather than as a pod, because the volumes of all nodes are in the host's mount
// namespace.
package provision
