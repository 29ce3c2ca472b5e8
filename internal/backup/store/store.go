package store

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"strings"
	"sync/atomic"
	"time"
)

// Object holds the metadata of a stored object. Size is in bytes.
type Object struct {
	// Key is the object's name, relative to the store's prefix.
	Key     string
	Size    int64
	ModTime time.Time
	// Tag changes whenever the object changes, like an ETag. It is empty in listings.
	Tag string
}

// Store is a client for the objects below one prefix of a bucket or volume.
type Store struct {
	location     location
	backend      backend
	redactor     *strings.Replacer
	stallTimeout time.Duration
	// bytesTransferred counts the bytes sent and received over the network.
	bytesTransferred atomic.Int64
}

// backend is implemented for each kind of store. Its keys include the store's prefix, and it returns the SDK's errors
// unchanged.
type backend interface {
	// put stores all of src, or nothing.
	put(ctx context.Context, key string, ifAbsent bool, src io.Reader) error
	// open reads from offset to the end.
	open(ctx context.Context, key string, offset int64) (io.ReadCloser, error)
	stat(ctx context.Context, key string) (Object, error)
	// list calls yield for each object whose key starts with prefix, until yield returns false.
	list(ctx context.Context, prefix string, pageSize int, yield func(Object) bool) error
	// listDirectories returns the names, without a slash, of the directories in a prefix that ends with a slash.
	listDirectories(ctx context.Context, prefix string) ([]string, error)
	// remove deletes an object. It fails if the object does not exist.
	remove(ctx context.Context, key string) error
	// abortUploads aborts the unfinished uploads below prefix that started before the given time, and returns their number.
	abortUploads(ctx context.Context, prefix string, before time.Time) (int, error)
	close() error
}

// Open creates a client for a store. It sends no request; use Check to test the connection.
func Open(ctx context.Context, o Options) (*Store, error) {
	creds, err := readCredentials(o.Credentials)
	if err != nil {
		return nil, err
	}
	o.Endpoint, o.Region = cmp.Or(creds.get(fileEndpoint), o.Endpoint), cmp.Or(o.Region, creds.get(fileRegion))
	loc, err := parseLocation(o)
	if err != nil {
		return nil, err
	}
	if loc.scheme != schemeS3 && creds.get(fileEncryption)+creds.get(fileKMSKeyID) != "" {
		return nil, newLocationError("the keys " + fileEncryption + " and " + fileKMSKeyID + " in the store's Secret apply only to s3://")
	}
	if o.StallTimeout <= 0 {
		o.StallTimeout = defaultStallTimeout
	}
	s := &Store{location: loc, redactor: creds.newRedactor(), stallTimeout: o.StallTimeout}
	if loc.scheme == schemeFile {
		s.backend, err = openDirectory(loc.bucket)
		return s, s.translateError("open", "", err)
	}
	client, err := newHTTPClient(o, creds, &s.bytesTransferred)
	if err != nil {
		return nil, err
	}
	switch loc.scheme {
	case schemeS3:
		s.backend, err = openS3(ctx, o, loc, creds, client)
	case schemeGCS:
		s.backend, err = openGCS(ctx, loc, creds, client, o.StallTimeout)
	case schemeAzure:
		s.backend, err = openAzure(ctx, loc, creds, client)
	}
	if err != nil {
		return nil, s.translateError("open", "", err)
	}
	return s, nil
}

// Close frees the store's connections.
func (s *Store) Close() error { return s.translateError("close", "", s.backend.close()) }

// URL returns the location of an object, or of the store if key is empty. It is meant for messages: a custom endpoint
// is appended as " at ENDPOINT".
func (s *Store) URL(key string) string {
	l := s.location
	text := strings.TrimSuffix(string(l.scheme)+"://"+l.bucket+"/"+l.prefix, "/")
	if key != "" {
		text += "/" + key
	}
	if l.endpoint != "" {
		text += " at " + l.endpoint
	}
	return text
}

// Check lists one object, to verify that the bucket exists, the certificate is trusted and the credentials allow reading.
func (s *Store) Check(ctx context.Context) error {
	return s.translateError(opList, "", s.callWithTimeout(ctx, func(ctx context.Context) error {
		return s.backend.list(ctx, s.location.prefix, 1, func(Object) bool { return false })
	}))
}

// Stat returns an object's metadata, or an error with reason NotFound if it does not exist.
func (s *Store) Stat(ctx context.Context, key string) (Object, error) {
	fullKey, err := s.resolveKey(key)
	if err != nil {
		return Object{}, err
	}
	var o Object
	err = s.callWithTimeout(ctx, func(ctx context.Context) (err error) {
		o, err = s.backend.stat(ctx, fullKey)
		return err
	})
	o.Key = key
	return o, s.diagnoseError(ctx, "read", key, err)
}

// List calls yield for each object whose key starts with prefix, in no particular order, until yield returns false.
func (s *Store) List(ctx context.Context, prefix string, yield func(Object) bool) error {
	err := s.backend.list(ctx, s.location.prefix+prefix, listPageSize, func(o Object) bool {
		o.Key = strings.TrimPrefix(o.Key, s.location.prefix)
		return yield(o)
	})
	return s.translateError(opList, prefix, err)
}

// ListDirectories returns the directories in a prefix that ends with a slash, each as such a prefix. The result may be
// incomplete if the prefix has more than 20,000 entries.
func (s *Store) ListDirectories(ctx context.Context, prefix string) ([]string, error) {
	names, err := s.backend.listDirectories(ctx, s.location.prefix+prefix)
	for i, name := range names {
		names[i] = prefix + name + "/"
	}
	return names, s.translateError(opList, prefix, err)
}

// listPageSize is the number of objects in one list request.
const listPageSize = 1000

// Delete removes an object. A missing object is not an error.
func (s *Store) Delete(ctx context.Context, key string) error {
	fullKey, err := s.resolveKey(key)
	if err != nil {
		return err
	}
	err = s.diagnoseError(ctx, opDelete, key, s.callWithTimeout(ctx, func(ctx context.Context) error { return s.backend.remove(ctx, fullKey) }))
	if ReasonOf(err) == NotFound {
		return nil
	}
	return err
}

// AbortUploads aborts the unfinished uploads below prefix that started before the given time, and returns their
// number. The prefix is empty or ends with a slash. Google and Azure discard unfinished uploads themselves after a week.
func (s *Store) AbortUploads(ctx context.Context, prefix string, before time.Time) (int, error) {
	n, err := s.backend.abortUploads(ctx, s.location.prefix+prefix, before)
	return n, s.translateError("abort unfinished uploads in", "", err)
}

// resolveKey validates key and prepends the store's prefix.
func (s *Store) resolveKey(key string) (string, error) {
	if key == "" || strings.HasPrefix(key, "/") || path.Clean(key) != key || key == "." || key == ".." || strings.HasPrefix(key, "../") {
		return "", newLocationError(fmt.Sprintf("the object name %q has an empty part, dots as a part, or a slash at one end", key))
	}
	return s.location.prefix + key, nil
}

// callWithTimeout runs a request that transfers little data. It needs a timeout because the SDKs retry on their own,
// some of them forever.
func (s *Store) callWithTimeout(ctx context.Context, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, 3*s.stallTimeout, errStalled)
	defer cancel()
	return withStallCause(ctx, call(ctx))
}

// diagnoseError translates err, and calls Check to find the cause if the response is ambiguous. Not every store
// distinguishes a missing object from a missing bucket, and S3 returns no error code for a rejected HEAD request.
func (s *Store) diagnoseError(ctx context.Context, op, key string, err error) error {
	storeErr := s.translateError(op, key, err)
	if reason := ReasonOf(storeErr); storeErr == nil || reason != NotFound && reason != AccessDenied && reason != Refused && reason != Unknown {
		return storeErr
	}
	return cmp.Or(s.Check(ctx), storeErr)
}
