package network

import (
	"fmt"
	"os"
	"strings"
)

// IsListening reports whether a socket listens on the TCP port in the network namespace of the given process.
func IsListening(pid int, port uint16) bool {
	for _, table := range []string{"tcp", "tcp6"} {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/%s", pid, table))
		if err == nil && hasListener(string(text), port) {
			return true
		}
	}
	return false
}

// hasListener reports whether a table in the format of /proc/net/tcp has a socket on the port in state LISTEN (0A).
func hasListener(table string, port uint16) bool {
	suffix := fmt.Sprintf(":%04X", port)
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) > 3 && strings.HasSuffix(fields[1], suffix) && fields[3] == "0A" {
			return true
		}
	}
	return false
}
