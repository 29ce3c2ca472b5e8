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
	// Tag changes whenever the object changes, like an ETag. Only Stat sets it.
	Tag string
}

// Store is a client for the objects below one prefix of a bucket or volume.
type Store struct {
	location location
	backend  backend
	redactor *strings.Replacer
	policy   *retryPolicy
	// checkedAt is when a listing last showed that the bucket exists, in Unix nanoseconds.
	checkedAt atomic.Int64
	// bytesTransferred counts the bytes sent and received over the network.
	bytesTransferred atomic.Int64
}

// backend is implemented for each kind of store. Its keys include the store's prefix, and it returns the SDK's errors
// unchanged.
type backend interface {
	// put stores all of src, or nothing.
	put(ctx context.Context, key string, ifAbsent bool, src io.Reader) error
	// open reads from offset to the end, with one request. The size is that of the whole object, and not positive if it is unknown.
	open(ctx context.Context, key string, offset int64) (io.ReadCloser, Object, error)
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
	s := &Store{location: loc, redactor: creds.newRedactor(), policy: &retryPolicy{patience: cmp.Or(o.Patience, defaultPatience)}}
	if loc.scheme == schemeFile {
		s.policy.recordAnswer()
		s.backend, err = openDirectory(loc.bucket)
		return s, s.translateError("open", "", err)
	}
	client, err := newHTTPClient(o, creds, &s.bytesTransferred)
	if err != nil {
		return nil, err
	}
	repeating := withRetries(client, s.policy, o.StallTimeout)
	switch loc.scheme {
	case schemeS3:
		s.backend, err = openS3(ctx, o, loc, creds, httpClients{store: repeating, identity: client})
	case schemeGCS: // Unlike the other two, Google's libraries do not repeat a request for a token.
		identity := withRetries(client, &retryPolicy{patience: s.policy.patience}, o.StallTimeout)
		s.backend, err = openGCS(ctx, loc, creds, httpClients{store: repeating, identity: identity})
	case schemeAzure:
		s.backend, err = openAzure(ctx, loc, creds, httpClients{store: repeating, identity: client})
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
	err := s.backend.list(ctx, s.location.prefix, 1, func(Object) bool { return false })
	if err == nil {
		s.checkedAt.Store(time.Now().UnixNano())
	}
	return s.translateError(opList, "", err)
}

// IsRemote is false for a directory. Only a remote store has latency that parallel requests can hide.
func (s *Store) IsRemote() bool { return s.location.scheme != schemeFile }

// Trouble returns a clause that says why requests are delayed at the moment, or "". The calls themselves fail only much later.
func (s *Store) Trouble() string {
	switch failure, silence := s.policy.findTrouble(); {
	case failure.isThrottling:
		return s.describeFault(failure.because("the store is throttling"))
	case failure.reason != "":
		return s.describeFault(failure)
	case silence >= slowAfter:
		return fmt.Sprintf("the store is slow, and has not answered for %s", silence.Truncate(time.Second))
	}
	return ""
}

// Stat returns an object's metadata, or an error with reason NotFound if it does not exist.
func (s *Store) Stat(ctx context.Context, key string) (Object, error) {
	fullKey, err := s.resolveKey(key)
	if err != nil {
		return Object{}, err
	}

	o, err := s.backend.stat(ctx, fullKey)
	o.Key = key
	return o, s.diagnoseError(ctx, "read", key, err)
}

// List calls yield for each object whose key starts with prefix, in no particular order, until yield returns false.
func (s *Store) List(ctx context.Context, prefix string, yield func(Object) bool) error {
	err := s.backend.list(ctx, s.location.prefix+prefix, ListPageSize, func(o Object) bool {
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

// ListPageSize is the number of objects in one list request.
const ListPageSize = 1000

// Delete removes an object. A missing object is not an error.
func (s *Store) Delete(ctx context.Context, key string) error {
	fullKey, err := s.resolveKey(key)
	if err != nil {
		return err
	}
	err = s.diagnoseError(ctx, opDelete, key, s.backend.remove(ctx, fullKey))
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

// diagnoseError translates err, and calls Check to find the cause if the response is ambiguous. Not every store
// distinguishes a missing object from a missing bucket, and S3 returns no error code for a rejected HEAD request.
func (s *Store) diagnoseError(ctx context.Context, op, key string, err error) error {
	storeErr := s.translateError(op, key, err)
	if storeErr == nil {
		return nil
	}

	const checkValidity = 5 * time.Second
	bucketExists := s.IsRemote() && time.Since(time.Unix(0, s.checkedAt.Load())) < checkValidity
	if reason := ReasonOf(storeErr); reason == NotFound && !bucketExists || reason == AccessDenied || reason == Refused || reason == Unknown {
		return cmp.Or(s.Check(ctx), storeErr)
	}
	return storeErr
}
