// Package download implements `kubectl quorate download`, which saves a backup as a plain snapshot.
package download
