// Package bucket serves a directory as one S3 bucket, with the requests that Quorate makes, and without checking signatures.
//
// Benchmarks and tests that count use it in place of a real server, which would take more of the machine than the client does: versitygw
// reads a whole directory for each page of a listing. Others may write the files directly. It imports only the standard library.
package bucket

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path"
	"strconv"
	"strings"
)

const (
	// uploadsDir has the unfinished uploads. Listings omit every name that begins with a dot.
	uploadsDir = ".uploads"
	// partBytes is the size of each part of an upload but the last, so that a part can be written to its final place.
	partBytes = 8 << 20
)

// Bucket is an http.Handler for requests in the path style. It takes any name of a bucket for its own.
type Bucket struct {
	root  *os.Root
	index index
}

// Open returns the bucket of a directory.
func Open(dir string) (*Bucket, error) {
	root, err := os.OpenRoot(dir)
	return &Bucket{root: root, index: index{files: root.FS(), known: map[string]listedDir{}}}, err
}

// ServeHTTP implements http.Handler.
func (b *Bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, key, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	status, code := http.StatusInternalServerError, "InternalError"

	switch err := b.serve(w, r, key); {
	case err == nil:
		return
	case errors.Is(err, fs.ErrNotExist):
		status, code = http.StatusNotFound, "NoSuchKey"
	case errors.Is(err, fs.ErrExist):
		status, code = http.StatusPreconditionFailed, "PreconditionFailed"
	}
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
}

func (b *Bucket) serve(w http.ResponseWriter, r *http.Request, key string) error {
	query := r.URL.Query()
	upload := path.Join(uploadsDir, cmp.Or(query.Get("uploadId"), rand.Text()))

	switch isPartOfUpload := query.Has("uploadId"); {
	case key == "" && query.Has("uploads"):
		_, err := io.WriteString(w, "<ListMultipartUploadsResult></ListMultipartUploadsResult>")
		return err
	case key == "":
		return b.index.servePage(w, query)
	case r.Method == http.MethodGet, r.Method == http.MethodHead:
		return b.serveObject(w, r, key)
	case r.Method == http.MethodDelete && isPartOfUpload:
		return b.root.Remove(upload)
	case r.Method == http.MethodDelete:
		return b.root.Remove(key)
	case r.Method == http.MethodPut && isPartOfUpload:
		part, _ := strconv.ParseInt(query.Get("partNumber"), 10, 64)
		w.Header().Set("ETag", `"part"`)
		return b.writeAt(upload, (part-1)*partBytes, r.Body)
	case r.Method == http.MethodPut:
		if err := b.writeAt(upload, 0, r.Body); err != nil {
			return err
		}
		return b.publish(upload, key, r.Header.Get("If-None-Match") != "")
	case isPartOfUpload:
		if err := b.publish(upload, key, r.Header.Get("If-None-Match") != ""); err != nil {
			return err
		}
		_, err := io.WriteString(w, "<CompleteMultipartUploadResult></CompleteMultipartUploadResult>")
		return err
	}

	_, err := fmt.Fprintf(w, "<InitiateMultipartUploadResult><UploadId>%s</UploadId></InitiateMultipartUploadResult>", path.Base(upload))
	return err
}

func (b *Bucket) serveObject(w http.ResponseWriter, r *http.Request, key string) error {
	file, err := b.root.Open(key)
	if err != nil {
		return err
	}
	defer file.Close()

	info, err := file.Stat()
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("ETag", fmt.Sprintf(`"%x-%x"`, info.ModTime().UnixNano(), info.Size()))
	http.ServeContent(w, r, "", info.ModTime(), file)
	return nil
}

func (b *Bucket) writeAt(name string, offset int64, src io.Reader) error {
	if err := b.root.MkdirAll(uploadsDir, 0o777); err != nil {
		return err
	}
	file, err := b.root.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.NewOffsetWriter(file, offset), src)
	return errors.Join(err, file.Close())
}

func (b *Bucket) publish(upload, key string, ifAbsent bool) error {
	if err := b.root.MkdirAll(path.Dir(key), 0o777); err != nil {
		return err
	}
	if !ifAbsent {
		return b.root.Rename(upload, key)
	}
	if err := b.root.Link(upload, key); err != nil {
		return err
	}
	return b.root.Remove(upload)
}
