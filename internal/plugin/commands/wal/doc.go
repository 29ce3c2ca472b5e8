// Package wal implements `kubectl quorate wal`, which shows the write-ahead log of a member or of a data directory.
package wal
