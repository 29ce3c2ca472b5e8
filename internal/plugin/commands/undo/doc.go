// Package undo implements the commands history and revert, which find a mistake and undo it while etcd keeps serving.
package undo
