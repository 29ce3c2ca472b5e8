package server

import (
	"errors"
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// setUserTimeout limits how long data and keep-alive probes may stay unacknowledged (RFC 5482).
func setUserTimeout(conn *net.TCPConn, limit time.Duration) error {
	socket, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	var optionErr error
	err = socket.Control(func(fd uintptr) {
		optionErr = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(limit.Milliseconds()))
	})
	return errors.Join(err, optionErr)
}
