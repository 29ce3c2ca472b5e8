package inspect

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
)

// archive writes a tar.gz with a single top-level directory. Write errors are collected and returned by close.
type archive struct {
	dir        string
	gzipWriter *gzip.Writer
	tarWriter  *tar.Writer
	missing    strings.Builder
	err        error
}

func newArchive(dir string, out io.Writer) *archive {
	gzipWriter := gzip.NewWriter(out)
	return &archive{dir: dir, gzipWriter: gzipWriter, tarWriter: tar.NewWriter(gzipWriter)}
}

func (a *archive) add(name string, content []byte) {
	header := &tar.Header{Name: a.dir + "/" + name, Mode: 0o600, Size: int64(len(content)), ModTime: time.Now()}
	if err := a.tarWriter.WriteHeader(header); err != nil {
		a.err = errors.Join(a.err, err)
		return
	}
	_, err := a.tarWriter.Write(content)
	a.err = errors.Join(a.err, err)
}

// recordMissing adds an item that could not be collected, and the cause, to missing.txt.
func (a *archive) recordMissing(item string, err error) {
	fmt.Fprintf(&a.missing, "%s: %v\n", item, err)
}

func (a *archive) close() error {
	if a.missing.Len() > 0 {
		a.add("missing.txt", []byte(a.missing.String()))
	}
	return errors.Join(a.err, a.tarWriter.Close(), a.gzipWriter.Close())
}
