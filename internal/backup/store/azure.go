package store

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"gocloud.dev/blob/azureblob"
)

func openAzure(ctx context.Context, loc location, creds secretFiles, client *http.Client) (backend, error) {
	options := azcore.ClientOptions{
		Transport: client,
		Retry:     policy.RetryOptions{MaxRetries: maxAttempts - 1, RetryDelay: min(time.Second, maxRetryDelay), MaxRetryDelay: maxRetryDelay},
	}
	api, err := newAzureClient(loc, creds, options)
	if err != nil {
		return nil, err
	}
	bucket, err := azureblob.OpenBucket(ctx, api, nil)
	if err != nil {
		return nil, err
	}
	return &cloudBackend{bucket: bucket, closeConns: client.CloseIdleConnections, cancelOnReadError: true}, nil
}

func newAzureClient(loc location, creds secretFiles, options azcore.ClientOptions) (*container.Client, error) {
	account, key, sas := creds.get(fileAccountName), creds.get(fileAccountKey), strings.TrimPrefix(creds.get(fileSAS), "?")
	serviceURL := loc.endpoint
	if serviceURL == "" {
		if account == "" {
			return nil, newLocationError("Azure's storage account is not named: give its endpoint, https://ACCOUNT.blob.core.windows.net, or account-name in the Secret")
		}
		serviceURL = "https://" + account + ".blob.core.windows.net"
	}
	containerURL := serviceURL + "/" + loc.bucket
	clientOptions := &container.ClientOptions{ClientOptions: options}
	switch {
	case key != "":
		if account == "" {
			return nil, &Error{Reason: BadCredentials, Message: "the credentials have account-key and lack account-name: fix the Secret"}
		}
		sharedKey, err := azblob.NewSharedKeyCredential(account, key)
		if err != nil {
			return nil, &Error{Reason: BadCredentials, Message: "read credentials: account-key is not in base64: fix the Secret"}
		}
		return container.NewClientWithSharedKeyCredential(containerURL, sharedKey, clientOptions)
	case sas != "":
		return container.NewClientWithNoCredential(containerURL+"?"+sas, clientOptions)
	}
	identity, err := azidentity.NewDefaultAzureCredential(&azidentity.DefaultAzureCredentialOptions{ClientOptions: options})
	if err != nil {
		return nil, errNoIdentity
	}
	return container.NewClient(containerURL, identity, clientOptions)
}
