package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
)

// Format is the version of all of Quorate's files on a volume: their names, their fields and their meaning. That
// includes the types of packages memberapi and timeline that the files contain. etcd versions its own files.
//
// Increase Format with every change that an existing build would misread, because JSON decoding silently ignores
// unknown fields. In every format, volume.json must remain a JSON object with the field "format", so that any build
// can distinguish an unknown format from damage.
//
// ReadRecord must accept every released format, of which 4 is the first. test/stored has a volume of each. A release must also
// read a new format before the next one writes it, or members could not return to the earlier release (docs/compatibility.md).
const Format = 4

// ErrUnknownFormat means that volume.json has no format version, or one other than Format.
var ErrUnknownFormat = errors.New("its format is unknown")

// checkFormat decodes only the format version of volume.json, because the other fields may have different types in
// another format.
func checkFormat(content []byte) error {
	var header struct {
		Format json.RawMessage `json:"format"`
	}
	if err := json.Unmarshal(content, &header); err != nil {
		return fmt.Errorf("%w: %w", errDamagedRecord, err)
	}
	return CheckFormatVersion(string(header.Format))
}

// CheckFormatVersion returns an error that wraps ErrUnknownFormat unless this build reads the format.
func CheckFormatVersion(found string) error {
	switch found {
	case strconv.Itoa(Format):
		return nil
	case "":
		return fmt.Errorf("%w (volume.json has no format version, and this version reads format %d)", ErrUnknownFormat, Format)
	default:
		return fmt.Errorf("%w (volume.json has format %.20s, and this version reads format %d)", ErrUnknownFormat, found, Format)
	}
}
