package store

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// abortTimeout leaves a Job that was told to stop the time to write its result.
const abortTimeout = 5 * time.Second

// s3UploadClient adapts the requests of an upload to the store and to the rules of its bucket. See decision 0077.
type s3UploadClient struct {
	*s3.Client
	encryption types.ServerSideEncryption
	kmsKeyID   *string
	// unconditional is set once the store has refused a write with If-None-Match, and accepted it without.
	unconditional atomic.Bool
}

func newS3UploadClient(api *s3.Client, creds secretFiles) (*s3UploadClient, error) {
	c := &s3UploadClient{Client: api, encryption: types.ServerSideEncryption(creds.get(fileEncryption))}
	usesKMS := c.encryption == types.ServerSideEncryptionAwsKms || c.encryption == types.ServerSideEncryptionAwsKmsDsse
	if !usesKMS && c.encryption != "" && c.encryption != types.ServerSideEncryptionAes256 {
		return nil, newLocationError("the key " + fileEncryption + " in the store's Secret is not AES256, aws:kms or aws:kms:dsse")
	}
	if id := creds.get(fileKMSKeyID); id != "" {
		if !usesKMS {
			return nil, newLocationError("the key " + fileKMSKeyID + " in the store's Secret has no effect unless " + fileEncryption + " is aws:kms")
		}
		c.kmsKeyID = &id
	}
	return c, nil
}

// configureUpload is the BeforeWrite hook that makes gocloud.dev send an upload through c.
func (c *s3UploadClient) configureUpload(as func(any) bool) error {
	var manager *transfermanager.Client
	if !as(&manager) {
		return errors.ErrUnsupported
	}
	*manager = *transfermanager.New(c, func(o *transfermanager.Options) {
		o.PartSizeBytes, o.Concurrency, o.RequestChecksumCalculation = partSize, uploadConcurrency, c.Options().RequestChecksumCalculation
		o.MultipartUploadThreshold = partSize // The manager buffers this much before it decides.
	})
	return nil
}

// PutObject implements transfermanager.S3APIClient.
func (c *s3UploadClient) PutObject(ctx context.Context, in *s3.PutObjectInput, options ...func(*s3.Options)) (out *s3.PutObjectOutput, err error) {
	body, ok := in.Body.(io.Seeker) // the transfer manager holds the body in memory
	if !ok {
		return nil, errors.ErrUnsupported
	}
	in.ServerSideEncryption, in.SSEKMSKeyId = c.encryption, c.kmsKeyID
	err = c.writeConditionally(ctx, in.Bucket, in.Key, in.IfNoneMatch, func(ifNoneMatch *string) (err error) {
		if _, err := body.Seek(0, io.SeekStart); err != nil {
			return err
		}
		in.IfNoneMatch = ifNoneMatch
		out, err = c.Client.PutObject(ctx, in, append(slices.Clip(options), addContentMD5)...)
		return err
	})
	return out, err
}

// CreateMultipartUpload implements transfermanager.S3APIClient. The parts inherit the encryption from this request.
func (c *s3UploadClient) CreateMultipartUpload(
	ctx context.Context, in *s3.CreateMultipartUploadInput, options ...func(*s3.Options),
) (*s3.CreateMultipartUploadOutput, error) {
	in.ServerSideEncryption, in.SSEKMSKeyId = c.encryption, c.kmsKeyID
	return c.Client.CreateMultipartUpload(ctx, in, options...)
}

// UploadPart implements transfermanager.S3APIClient.
func (c *s3UploadClient) UploadPart(ctx context.Context, in *s3.UploadPartInput, options ...func(*s3.Options)) (*s3.UploadPartOutput, error) {
	return c.Client.UploadPart(ctx, in, append(slices.Clip(options), addContentMD5)...)
}

// CompleteMultipartUpload implements transfermanager.S3APIClient.
func (c *s3UploadClient) CompleteMultipartUpload(
	ctx context.Context, in *s3.CompleteMultipartUploadInput, options ...func(*s3.Options),
) (out *s3.CompleteMultipartUploadOutput, err error) {
	err = c.writeConditionally(ctx, in.Bucket, in.Key, in.IfNoneMatch, func(ifNoneMatch *string) (err error) {
		in.IfNoneMatch = ifNoneMatch
		out, err = c.Client.CompleteMultipartUpload(ctx, in, options...)
		return err
	})
	return out, err
}

// AbortMultipartUpload implements transfermanager.S3APIClient. It never fails, because the manager would report that in place of the
// upload's own error. The permission is optional, and the check of the store finds what is left.
func (c *s3UploadClient) AbortMultipartUpload(
	ctx context.Context, in *s3.AbortMultipartUploadInput, options ...func(*s3.Options),
) (*s3.AbortMultipartUploadOutput, error) {
	ctx, cancel := context.WithTimeout(ctx, abortTimeout)
	defer cancel()

	_, _ = c.Client.AbortMultipartUpload(ctx, in, options...)
	return &s3.AbortMultipartUploadOutput{}, nil
}

// writeConditionally calls write with the condition, which may be nil. If the store does not understand the request,
// it checks that the object is absent and writes without the condition. These two steps are not atomic.
func (c *s3UploadClient) writeConditionally(ctx context.Context, bucket, key, ifNoneMatch *string, write func(ifNoneMatch *string) error) error {
	if ifNoneMatch == nil {
		return write(nil)
	}
	if !c.unconditional.Load() {
		if err := write(ifNoneMatch); !isUnsupportedRequest(err) {
			return err
		}
	}
	_, err := c.HeadObject(ctx, &s3.HeadObjectInput{Bucket: bucket, Key: key})
	if err == nil {
		return fs.ErrExist
	}
	if classify(err).reason != NotFound {
		return err
	}
	if err := write(nil); err != nil {
		return err
	}
	c.unconditional.Store(true)
	return nil
}

// isUnsupportedRequest reports whether err may be the response to an unsupported header. Stores have no common error
// code for that.
func isUnsupportedRequest(err error) bool {
	r, ok := extractResponse(err)
	return ok && r.reason() == Refused && (r.status == http.StatusNotImplemented || r.status == http.StatusBadRequest)
}

// addContentMD5 adds Content-MD5 to a request without a newer checksum. A bucket with object lock requires one of them.
func addContentMD5(o *s3.Options) {
	if o.RequestChecksumCalculation == aws.RequestChecksumCalculationWhenRequired {
		o.APIOptions = append(o.APIOptions, smithyhttp.AddContentChecksumMiddleware)
	}
}
