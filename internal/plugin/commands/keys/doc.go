// Package keys implements `kubectl quorate backup-keys`, which manages the Secret with the keys of a store.
package keys
