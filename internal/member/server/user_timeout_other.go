//go:build !linux

package server

import (
	"net"
	"time"
)

// setUserTimeout does nothing. Members run on other systems only in tests.
func setUserTimeout(*net.TCPConn, time.Duration) error { return nil }
