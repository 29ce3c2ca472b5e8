package store

import (
	"context"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"gocloud.dev/blob/azureblob"
)

// azureAPIVersion has all that Quorate uses. The SDK's own version can be months ahead of what a region accepts.
const azureAPIVersion = "2021-12-02"

// azureVersionPolicy sets azureAPIVersion before a request is signed. The client for blobs has no option for that.
type azureVersionPolicy struct{}

// Do implements policy.Policy.
func (azureVersionPolicy) Do(r *policy.Request) (*http.Response, error) {
	const name = "x-ms-version" // The SDK does not use the canonical form.
	header := map[string][]string(r.Raw().Header)
	header[name] = []string{azureAPIVersion}
	return r.Next()
}

func openAzure(ctx context.Context, loc location, creds secretFiles, clients httpClients) (backend, error) {
	api, err := newAzureClient(loc, creds, clients)
	if err != nil {
		return nil, err
	}
	bucket, err := azureblob.OpenBucket(ctx, api, nil)
	if err != nil {
		return nil, err
	}
	return &cloudBackend{bucket: bucket, closeConns: clients.store.CloseIdleConnections, cancelOnReadError: true}, nil
}

func newAzureClient(loc location, creds secretFiles, clients httpClients) (*container.Client, error) {
	account, key, sas := creds.get(fileAccountName), creds.get(fileAccountKey), strings.TrimPrefix(creds.get(fileSAS), "?")
	serviceURL := loc.endpoint
	if serviceURL == "" {
		if account == "" {
			return nil, newLocationError("the store's Secret has neither account-name nor an endpoint such as https://ACCOUNT.blob.core.windows.net")
		}
		serviceURL = "https://" + account + ".blob.core.windows.net"
	}
	containerURL := serviceURL + "/" + loc.bucket
	clientOptions := &container.ClientOptions{ClientOptions: azcore.ClientOptions{
		Transport: clients.store, Retry: policy.RetryOptions{MaxRetries: -1}, PerCallPolicies: []policy.Policy{azureVersionPolicy{}},
	}}
	switch {
	case key != "":
		if account == "" {
			return nil, newSecretError("has account-key, but lacks account-name")
		}
		sharedKey, err := azblob.NewSharedKeyCredential(account, key)
		if err != nil {
			return nil, &Error{Reason: BadCredentials, Message: "the key account-key in the store's Secret is not in base64"}
		}
		return container.NewClientWithSharedKeyCredential(containerURL, sharedKey, clientOptions)
	case sas != "":
		return container.NewClientWithNoCredential(containerURL+"?"+sas, clientOptions)
	}
	identity, err := azidentity.NewDefaultAzureCredential(&azidentity.DefaultAzureCredentialOptions{
		ClientOptions: azcore.ClientOptions{Transport: clients.identity},
	})
	if err != nil {
		return nil, errNoIdentity
	}
	return container.NewClient(containerURL, identity, clientOptions)
}
