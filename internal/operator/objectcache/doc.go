// Package objectcache configures the operator's informer cache for many clusters. Its indexes make the cost of a list
// independent of the other clusters in the namespace, and Shrink reduces the memory of each object.
package objectcache
