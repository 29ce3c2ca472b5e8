package store

import (
	"context"
	"io"
	"net/http"
	"path"
	"time"

	"gocloud.dev/blob"
)

// An upload buffers uploadConcurrency parts of partSize bytes. S3 allows 10,000 parts, so an object can have about 80 GiB.
const (
	partSize          = 8 << 20
	uploadConcurrency = 2
)

// httpClients has the client for a store, and that for the servers that issue its tokens.
type httpClients struct{ store, identity *http.Client }

// cloudBackend implements backend with a gocloud.dev bucket.
type cloudBackend struct {
	bucket *blob.Bucket
	// abortUploadsFn aborts unfinished uploads. It is nil if the provider discards them itself.
	abortUploadsFn func(ctx context.Context, prefix string, before time.Time) (int, error)
	// closeConns closes the connections that the bucket does not own.
	closeConns func()
	// beforeWrite, if set, configures an upload before it starts.
	beforeWrite func(as func(any) bool) error
	// cancelOnReadError is set for SDKs that do not abort an upload when its source fails.
	cancelOnReadError bool
}

func (c *cloudBackend) put(ctx context.Context, key string, ifAbsent bool, src io.Reader) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if c.cancelOnReadError {
		src = cancelOnErrorReader{src, cancel}
	}
	// Use Upload instead of NewWriter, because Azure's writer can panic when its last block fails.
	return c.bucket.Upload(ctx, key, src, &blob.WriterOptions{
		ContentType:    "application/octet-stream",
		BufferSize:     partSize,
		MaxConcurrency: uploadConcurrency,
		IfNotExist:     ifAbsent,
		BeforeWrite:    c.beforeWrite,
	})
}

func (c *cloudBackend) open(ctx context.Context, key string, offset int64) (io.ReadCloser, Object, error) {
	r, err := c.bucket.NewRangeReader(ctx, key, offset, -1, nil)
	if err != nil {
		return nil, Object{}, err
	}
	return r, Object{Size: r.Size(), ModTime: r.ModTime()}, nil
}

func (c *cloudBackend) stat(ctx context.Context, key string) (Object, error) {
	a, err := c.bucket.Attributes(ctx, key)
	if err != nil {
		return Object{}, err
	}
	return Object{Key: key, Size: a.Size, ModTime: a.ModTime, Tag: a.ETag}, nil
}

func (c *cloudBackend) list(ctx context.Context, prefix string, pageSize int, yield func(Object) bool) error {
	token := blob.FirstPageToken
	for len(token) > 0 {
		objects, next, err := c.bucket.ListPage(ctx, token, pageSize, &blob.ListOptions{Prefix: prefix})
		if err != nil {
			// Here io.EOF means a lost connection, not the end of the listing.
			return err
		}
		for _, o := range objects {
			if !yield(Object{Key: o.Key, Size: o.Size, ModTime: o.ModTime}) {
				return nil
			}
		}
		token = next
	}
	return nil
}

func (c *cloudBackend) listDirectories(ctx context.Context, prefix string) (names []string, _ error) {
	const maxPages = 20

	for page, token := 0, blob.FirstPageToken; page < maxPages && len(token) > 0; page++ {
		objects, next, err := c.bucket.ListPage(ctx, token, ListPageSize, &blob.ListOptions{Prefix: prefix, Delimiter: "/"})
		if err != nil {
			return nil, err
		}
		for _, o := range objects {
			if o.IsDir {
				names = append(names, path.Base(o.Key))
			}
		}
		token = next
	}
	return names, nil
}

func (c *cloudBackend) remove(ctx context.Context, key string) error {
	return c.bucket.Delete(ctx, key)
}

func (c *cloudBackend) abortUploads(ctx context.Context, prefix string, before time.Time) (int, error) {
	if c.abortUploadsFn == nil {
		return 0, nil
	}
	return c.abortUploadsFn(ctx, prefix, before)
}

func (c *cloudBackend) close() error {
	c.closeConns()
	return c.bucket.Close()
}
