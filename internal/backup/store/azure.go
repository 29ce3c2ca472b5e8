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
			return nil, newLocationError("the store's Secret has neither account-name nor an endpoint such as https://ACCOUNT.blob.core.windows.net")
		}
		serviceURL = "https://" + account + ".blob.core.windows.net"
	}
	containerURL := serviceURL + "/" + loc.bucket
	clientOptions := &container.ClientOptions{ClientOptions: options}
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
	identity, err := azidentity.NewDefaultAzureCredential(&azidentity.DefaultAzureCredentialOptions{ClientOptions: options})
	if err != nil {
		return nil, errNoIdentity
	}
	return container.NewClient(containerURL, identity, clientOptions)
}
