package store

import (
	"context"
	"net/http"
	"time"

	"cloud.google.com/go/storage"
	"github.com/googleapis/gax-go/v2"
	"gocloud.dev/blob/gcsblob"
	"gocloud.dev/gcp"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"
	"google.golang.org/api/option"
)

func openGCS(ctx context.Context, loc location, creds secretFiles, client *http.Client, stallTimeout time.Duration) (backend, error) {
	// Use the same HTTP client for the token server as for the store.
	ctx = context.WithValue(ctx, oauth2.HTTPClient, client)
	tokens, err := newGCSTokenSource(ctx, creds)
	if err != nil {
		return nil, err
	}
	authClient, err := gcp.NewHTTPClient(client.Transport, tokens)
	if err != nil {
		return nil, err
	}
	authClient.CheckRedirect = client.CheckRedirect
	options := []option.ClientOption{storage.WithJSONReads()}
	if loc.endpoint != "" {
		options = append(options, option.WithEndpoint(loc.endpoint+"/storage/v1/"))
	}
	bucket, err := gcsblob.OpenBucket(ctx, authClient, loc.bucket, &gcsblob.Options{ClientOptions: options})
	if err != nil {
		return nil, err
	}
	var api *storage.Client
	if bucket.As(&api) {
		// By default the client retries forever.
		api.SetRetry(storage.WithMaxAttempts(maxAttempts),
			storage.WithBackoff(gax.Backoff{Initial: min(time.Second, maxRetryDelay), Max: maxRetryDelay, Multiplier: 2}))
	}
	return &cloudBackend{bucket: bucket, closeConns: client.CloseIdleConnections, cancelOnReadError: true, beforeWrite: limitUploadRetries(stallTimeout)}, nil
}

// limitUploadRetries returns a hook that limits the retries of an upload. By default, Google's client retries the
// start of a conditional upload forever, and retries each chunk until a deadline.
func limitUploadRetries(stallTimeout time.Duration) func(func(any) bool) error {
	return func(as func(any) bool) error {
		var object **storage.ObjectHandle
		if as(&object) {
			*object = (*object).Retryer(storage.WithPolicy(storage.RetryNever))
		}
		var writer *storage.Writer
		if as(&writer) {
			writer.ChunkRetryDeadline = 2 * stallTimeout
		}
		return nil
	}
}

func newGCSTokenSource(ctx context.Context, creds secretFiles) (oauth2.TokenSource, error) {
	// The tokens outlive the call that opens the store.
	ctx = context.WithoutCancel(ctx)
	text := creds[fileGCS]
	if text == nil {
		defaultCreds, err := google.FindDefaultCredentials(ctx, storage.ScopeReadWrite)
		if err != nil {
			return nil, errNoIdentity
		}
		return defaultCreds.TokenSource, nil
	}
	// Accept only a service account key. Other types of credentials file can specify commands to run and URLs to request.
	account, err := google.JWTConfigFromJSON(text, storage.ScopeReadWrite)
	if err != nil {
		return nil, &Error{Reason: BadCredentials, Message: "the key " + fileGCS + " in the store's Secret is not that of a service account"}
	}
	return account.TokenSource(ctx), nil
}
