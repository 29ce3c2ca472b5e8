// Package list has the slice functions that the planner needs beyond package slices. None of them modifies its input.
package list

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Filter returns the items that match, in their order, or nil if none does.
func Filter[T any](items []T, match func(T) bool) (matching []T) {
	for _, item := range items {
		if match(item) {
			matching = append(matching, item)
		}
	}
	return matching
}

// First returns the first item that matches.
func First[T any](items []T, match func(T) bool) (item T, found bool) {
	if i := slices.IndexFunc(items, match); i >= 0 {
		return items[i], true
	}
	return item, false
}

// Map returns the result of convert for each item.
func Map[T, U any](items []T, convert func(T) U) []U {
	results := make([]U, len(items))
	for i, item := range items {
		results[i] = convert(item)
	}
	return results
}

// Join formats names for a message: demo-0, demo-1.
func Join[S ~string](names []S) string {
	return strings.Join(Map(names, func(name S) string { return string(name) }), ", ")
}

// JoinQuoted formats object names for a message: "data-demo-0", "data-demo-1".
func JoinQuoted(names []string) string {
	return Join(Map(names, func(name string) string { return fmt.Sprintf("%q", name) }))
}

// JoinIDs formats member IDs for a message, in hexadecimal as etcdctl prints them.
func JoinIDs(ids []etcd.MemberID) string { return Join(Map(ids, etcd.MemberID.String)) }
