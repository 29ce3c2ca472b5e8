package forward

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"
)

// Serve forwards every connection of the inherited listener (file descriptor 3) to target, until ctx is done.
func Serve(ctx context.Context, target string) error {
	file := os.NewFile(3, "listener")
	if file == nil {
		return errors.New("no listener was inherited")
	}
	l, err := net.FileListener(file)
	if err != nil {
		return fmt.Errorf("inherited listener: %w", err)
	}
	_ = file.Close()
	go func() {
		<-ctx.Done()
		_ = l.Close()
	}()
	for {
		c, err := l.Accept()
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("accept: %w", err)
		}
		go func() { _ = Proxy(ctx, c, target) }()
	}
}

// Proxy copies data between client and the TCP address target until the target closes the connection, and then closes client.
// It returns an error only if the target cannot be reached.
func Proxy(ctx context.Context, client io.ReadWriteCloser, target string) error {
	defer client.Close()
	dialer := net.Dialer{Timeout: 5 * time.Second}
	server, err := dialer.DialContext(ctx, "tcp", target)
	if err != nil {
		return err
	}
	defer server.Close()
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.(*net.TCPConn).CloseWrite() // the response may still be in flight
	}()
	_, _ = io.Copy(client, server)
	return nil
}
