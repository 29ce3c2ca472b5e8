package store

import (
	"cmp"
	"context"
	"net/http"
	"os"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go/logging"
	"gocloud.dev/blob/s3blob"
)

const defaultRegion = "us-east-1"

func openS3(ctx context.Context, o Options, loc location, creds secretFiles, clients httpClients) (backend, error) {
	cfg, err := loadS3Config(ctx, o, creds, clients.identity)
	if err != nil {
		return nil, err
	}
	if loc.endpoint != "" {
		// Many S3-compatible services do not support the newer checksum types. Uploads have Content-MD5 instead.
		cfg.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenRequired
		cfg.ResponseChecksumValidation = aws.ResponseChecksumValidationWhenRequired
	}
	api := s3.NewFromConfig(cfg, func(options *s3.Options) {
		options.HTTPClient, options.Retryer = clients.store, aws.NopRetryer{}
		options.UsePathStyle = loc.endpoint != ""
		if o.PathStyle != nil {
			options.UsePathStyle = *o.PathStyle
		}
		options.DisableLogOutputChecksumValidationSkipped = true
		if loc.endpoint != "" {
			options.BaseEndpoint = aws.String(loc.endpoint)
		}
	})
	uploads, err := newS3UploadClient(api, creds)
	if err != nil {
		return nil, err
	}
	bucket, err := s3blob.OpenBucket(ctx, api, loc.bucket, nil)
	if err != nil {
		return nil, err
	}
	return &cloudBackend{
		bucket: bucket, closeConns: clients.store.CloseIdleConnections, beforeWrite: uploads.configureUpload, abortUploadsFn: newS3UploadAborter(api, loc.bucket),
	}, nil
}

func loadS3Config(ctx context.Context, o Options, creds secretFiles, client *http.Client) (aws.Config, error) {
	key, secret, err := creds.getPair(fileAccessKey, fileSecretKey)
	if err != nil {
		return aws.Config{}, err
	}
	if key != "" {
		// With static credentials, the environment's configuration is ignored.
		return aws.Config{
			Region: cmp.Or(o.Region, defaultRegion), HTTPClient: client, Logger: logging.Nop{},
			Credentials: credentials.NewStaticCredentialsProvider(key, secret, creds.get(fileSessionToken)),
		}, nil
	}
	if os.Getenv("AWS_CA_BUNDLE") != "" { // the SDK fails, because it can add the bundle only to its own HTTP client
		return aws.Config{}, newLocationError("the variable AWS_CA_BUNDLE is not supported, unlike SSL_CERT_FILE and ca.crt in the store's Secret")
	}
	options := []func(*config.LoadOptions) error{
		config.WithHTTPClient(client), config.WithLogger(logging.Nop{}), config.WithDefaultRegion(defaultRegion),
	}
	if o.Region != "" {
		options = append(options, config.WithRegion(o.Region))
	}
	return config.LoadDefaultConfig(ctx, options...)
}

// newS3UploadAborter returns a function that aborts unfinished multipart uploads. S3 otherwise keeps their parts and
// bills for them.
func newS3UploadAborter(api *s3.Client, bucket string) func(context.Context, string, time.Time) (int, error) {
	return func(ctx context.Context, prefix string, before time.Time) (int, error) {
		aborted := 0
		pages := s3.NewListMultipartUploadsPaginator(api, &s3.ListMultipartUploadsInput{Bucket: &bucket, Prefix: &prefix})
		for pages.HasMorePages() {
			page, err := pages.NextPage(ctx)
			if isNoSuchUpload(err) {
				break
			} else if err != nil {
				return aborted, err
			}
			for _, upload := range page.Uploads {
				if upload.Initiated == nil || !upload.Initiated.Before(before) {
					continue
				}
				_, err := api.AbortMultipartUpload(ctx, &s3.AbortMultipartUploadInput{Bucket: &bucket, Key: upload.Key, UploadId: upload.UploadId})
				if err == nil {
					aborted++
				} else if !isNoSuchUpload(err) {
					return aborted, err
				}
			}
		}
		return aborted, nil
	}
}

// isNoSuchUpload reports whether the store has nothing to abort. A lifecycle rule may have been faster, and some servers
// also give this answer to the listing of a bucket that never had an upload.
func isNoSuchUpload(err error) bool {
	response, _ := extractResponse(err)
	return response.code == "NoSuchUpload"
}
