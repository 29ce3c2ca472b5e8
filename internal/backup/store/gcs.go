package store

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"time"

	"cloud.google.com/go/compute/metadata"
	"cloud.google.com/go/storage"
	"gocloud.dev/blob/gcsblob"
	"gocloud.dev/gcp"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"
	"google.golang.org/api/option"
)

func openGCS(ctx context.Context, loc location, creds secretFiles, clients httpClients) (backend, error) {
	client := clients.store
	tokens, err := newGCSTokenSource(ctx, creds, clients.identity)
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
		api.SetRetry(storage.WithPolicy(storage.RetryNever)) // The transport repeats each request, also that of one chunk.
	}
	return &cloudBackend{bucket: bucket, closeConns: client.CloseIdleConnections, cancelOnReadError: true}, nil
}

func newGCSTokenSource(ctx context.Context, creds secretFiles, client *http.Client) (oauth2.TokenSource, error) {
	// The tokens outlive the call that opens the store.
	ctx = context.WithValue(context.WithoutCancel(ctx), oauth2.HTTPClient, client)
	text := creds[fileGCS]
	if text == nil && os.Getenv("GOOGLE_APPLICATION_CREDENTIALS") == "" {
		return oauth2.ReuseTokenSource(nil, metadataTokenSource{metadata.NewClient(client)}), nil
	}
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

// metadataTokenSource asks the metadata server for the pod's identity. The source in package google first asks metadata.OnGCE, which
// keeps its answer for ever, although a new pod on GKE may not reach that server for some seconds.
type metadataTokenSource struct{ client *metadata.Client }

// Token implements oauth2.TokenSource.
func (s metadataTokenSource) Token() (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeout(context.Background(), firstAnswerTimeout)
	defer cancel()

	text, err := s.client.GetWithContext(ctx, "instance/service-accounts/default/token?scopes="+url.QueryEscape(storage.ScopeReadWrite))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNoIdentity, err)
	}

	token := &oauth2.Token{}
	if json.Unmarshal([]byte(text), token) != nil || token.AccessToken == "" {
		return nil, errNoIdentity
	}
	token.Expiry = time.Now().Add(time.Duration(token.ExpiresIn) * time.Second)
	return token, nil
}
