package plugin

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
)

// archive is a tar.gz with one folder.
type archive struct {
	folder  string
	zip     *gzip.Writer
	tar     *tar.Writer
	missing strings.Builder
	err     error
}

func newArchive(folder string, out io.Writer) *archive {
	zip := gzip.NewWriter(out)
	return &archive{folder: folder, zip: zip, tar: tar.NewWriter(zip)}
}

func (a *archive) add(name string, content []byte) {
	header := &tar.Header{Name: a.folder + "/" + name, Mode: 0o600, Size: int64(len(content)), ModTime: time.Now()}
	if err := a.tar.WriteHeader(header); err != nil {
		a.err = errors.Join(a.err, err)
		return
	}
	_, err := a.tar.Write(content)
	a.err = errors.Join(a.err, err)
}

// lacks notes what is not in the archive, and why.
func (a *archive) lacks(what string, err error) { fmt.Fprintf(&a.missing, "%s: %v\n", what, err) }

func (a *archive) close() error {
	if a.missing.Len() > 0 {
		a.add("missing.txt", []byte(a.missing.String()))
	}
	return errors.Join(a.err, a.tar.Close(), a.zip.Close())
}
