package store

import (
	"fmt"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

// Options identifies a store and configures the connection to it.
type Options struct {
	// URL is s3://bucket/prefix, gs://bucket/prefix, azblob://container/prefix or file:///volume/prefix. In the last
	// form, /volume is the mount point, and the directories below it are created as needed. The URL must not contain
	// credentials.
	URL string
	// Prefix is inserted, followed by a slash, between the URL's path and every key.
	Prefix string
	// Endpoint is the URL of the service, if it is not the provider's default. For Azure it is the account's URL:
	// https://ACCOUNT.blob.core.windows.net. An endpoint in the credentials takes precedence.
	Endpoint string
	// Region applies only to S3. The default is us-east-1.
	Region string
	// PathStyle selects path-style instead of virtual-hosted-style URLs for S3. If it is nil, path style is used when
	// an endpoint is set.
	PathStyle *bool
	// Credentials is the directory of a mounted Secret. If it has no credentials, the pod's cloud identity is used.
	Credentials string
	// StallTimeout is how long a connection may make no progress. The default is 30 s.
	StallTimeout time.Duration
	// Patience is how long failed requests are repeated while none makes progress. The default is 90 s.
	Patience time.Duration
}

const defaultStallTimeout = 30 * time.Second

type scheme string

const (
	schemeS3    scheme = "s3"
	schemeGCS   scheme = "gs"
	schemeAzure scheme = "azblob"
	schemeFile  scheme = "file"
)

// location is a parsed URL.
type location struct {
	scheme scheme
	// bucket is the bucket, the container, or the volume's mount point.
	bucket string
	// prefix is empty or ends with a slash.
	prefix   string
	endpoint string
}

// endpointNamesBucket reports whether the endpoint is the bucket's URL, as some consoles show it, and not that of the service.
func (l location) endpointNamesBucket() bool {
	u, err := url.Parse(l.endpoint)
	return err == nil && (strings.HasSuffix(u.Path, "/"+l.bucket) || strings.HasPrefix(u.Host, l.bucket+"."))
}

func parseLocation(o Options) (location, error) {
	// The error does not quote an invalid URL, which may contain a password.
	u, err := url.Parse(o.URL)
	if err != nil {
		return location{}, newLocationError("the store's URL does not have the form " +
			"s3://bucket/prefix, gs://bucket/prefix, azblob://container/prefix or file:///volume/prefix")
	}
	if u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return location{}, newLocationError("the store's URL must not have a user, a query or a fragment")
	}
	loc := location{scheme: scheme(u.Scheme), bucket: u.Host}
	if loc.endpoint, err = normalizeEndpoint(o.Endpoint); err != nil {
		return location{}, err
	}
	prefix := u.Path
	switch loc.scheme {
	case schemeS3, schemeGCS, schemeAzure:
		if loc.bucket == "" {
			return location{}, newLocationError(fmt.Sprintf("the store's URL %q names no bucket", o.URL))
		}
	case schemeFile:
		if u.Host != "" || !path.IsAbs(u.Path) || path.Clean(u.Path) == "/" {
			return location{}, newLocationError(fmt.Sprintf("the store's URL %q does not have the form file:///volume/prefix", o.URL))
		}
		volume, rest, _ := strings.Cut(strings.TrimPrefix(path.Clean(u.Path), "/"), "/")
		loc.bucket, prefix, loc.endpoint = "/"+volume, rest, ""
	default:
		return location{}, newLocationError(fmt.Sprintf("the store's URL begins with %q, and not with s3, gs, azblob or file", u.Scheme+"://"))
	}
	loc.prefix, err = cleanPrefix(prefix + "/" + o.Prefix)
	return loc, err
}

func cleanPrefix(prefix string) (string, error) {
	var parts []string
	for part := range strings.SplitSeq(prefix, "/") {
		switch part {
		case "":
		case ".", "..":
			return "", newLocationError(fmt.Sprintf("the prefix %q has a part that is %q", prefix, part))
		default:
			parts = append(parts, part)
		}
	}
	if len(parts) == 0 {
		return "", nil
	}
	return strings.Join(parts, "/") + "/", nil
}

func normalizeEndpoint(endpoint string) (string, error) {
	if endpoint == "" {
		return "", nil
	}
	u, err := url.Parse(endpoint)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return "", backupformat.Advise(newLocationError("the store's endpoint is not a URL such as https://host:port"), advice.SetStoreEndpoint)
	}
	if u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return "", backupformat.Advise(newLocationError("the store's endpoint must not have a user, a query or a fragment"), advice.SetStoreEndpoint)
	}
	return strings.TrimSuffix(endpoint, "/"), nil
}

func newLocationError(message string) error { return &Error{Reason: BadLocation, Message: message} }
