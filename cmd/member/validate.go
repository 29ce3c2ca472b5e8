package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// validate checks etcd's settings as a member does before it starts, and always prints one line. It accepts the flags
// of run, and opens no volume and no port.
func validate(args []string, out, errOut io.Writer) int {
	config, err := parseRunFlags(args, io.Discard)
	if err == nil {
		err = config.Validate()
	}
	if err != nil {
		_, _ = fmt.Fprintln(errOut, "member:", strings.ReplaceAll(err.Error(), "\n", "; "))
		return 1
	}
	_, _ = fmt.Fprintf(out, "etcd %s accepts the settings: %d\n", etcdline.BinaryVersion(), len(config.Options))
	return 0
}
