package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// validate checks etcd's settings as a member does before it starts, and always prints one line. It accepts the flags
// of run, and opens no volume and no port.
func validate(args []string, out, errOut io.Writer) int {
	config, err := parseRunFlags(args, io.Discard)
	if err == nil {
		err = config.Validate()
	}
	if err == nil {
		err = checkVolumeFormat(os.Getenv(memberapi.EnvVolumeFormat))
	}
	if err != nil {
		_, _ = fmt.Fprintln(errOut, "member:", strings.ReplaceAll(err.Error(), "\n", "; "))
		return 1
	}
	_, _ = fmt.Fprintf(out, "etcd %s accepts the settings: %d\n", etcdline.BinaryVersion(), len(config.Options))
	return 0
}

// checkVolumeFormat keeps this image from members whose volumes a later release has written. format may be empty.
func checkVolumeFormat(format string) error {
	if err := volume.CheckFormatVersion(format); err != nil && format != "" {
		return fmt.Errorf("the agent %s cannot read a member's volume: %w. Install the release of Quorate that wrote it", version.Version, err)
	}
	return nil
}
