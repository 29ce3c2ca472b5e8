package storeserver

import (
	"bytes"
	"context"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

// BeginUpload starts a multipart upload and sends parts. Every part except the last must have at least 5 MiB. Once the
// upload exists, its ID is returned even with an error. The upload remains until it is completed or aborted.
func (c *Client) BeginUpload(ctx context.Context, key string, parts ...[]byte) (id string, err error) {
	created, err := c.s3.CreateMultipartUpload(ctx, &s3.CreateMultipartUploadInput{Bucket: &c.bucket, Key: &key})
	if err != nil {
		return "", c.wrapError("begin an upload of", key, err)
	}
	id = aws.ToString(created.UploadId)
	for i, content := range parts {
		_, err := c.s3.UploadPart(ctx, &s3.UploadPartInput{
			Bucket: &c.bucket, Key: &key, UploadId: &id, PartNumber: aws.Int32(int32(i + 1)), Body: bytes.NewReader(content),
		})
		if err != nil {
			return id, c.wrapError("upload a part of", key, err)
		}
	}
	return id, nil
}

// CompleteUpload assembles the uploaded parts into an object.
func (c *Client) CompleteUpload(ctx context.Context, key, id string) error {
	uploadedParts, err := c.listParts(ctx, key, id)
	if err != nil {
		return err
	}
	var completedParts []types.CompletedPart
	for _, p := range uploadedParts {
		completedParts = append(completedParts, types.CompletedPart{PartNumber: p.PartNumber, ETag: p.ETag})
	}
	_, err = c.s3.CompleteMultipartUpload(ctx, &s3.CompleteMultipartUploadInput{
		Bucket: &c.bucket, Key: &key, UploadId: &id, MultipartUpload: &types.CompletedMultipartUpload{Parts: completedParts},
	})
	return c.wrapError("complete the upload of", key, err)
}

// Uploads returns the unfinished multipart uploads, such as those left by a client that crashed. List does not return them.
func (c *Client) Uploads(ctx context.Context) ([]Upload, error) {
	response, err := c.s3.ListMultipartUploads(ctx, &s3.ListMultipartUploadsInput{Bucket: &c.bucket})
	if err != nil {
		return nil, c.wrapError("list uploads in", "", err)
	}
	var found []Upload
	for _, u := range response.Uploads {
		upload := Upload{Key: aws.ToString(u.Key), ID: aws.ToString(u.UploadId)}
		parts, err := c.listParts(ctx, upload.Key, upload.ID)
		if err != nil {
			return nil, err
		}
		for _, p := range parts {
			upload.Parts = append(upload.Parts, aws.ToInt64(p.Size))
		}
		found = append(found, upload)
	}
	return found, nil
}

// AbortUpload aborts an upload and frees its parts.
func (c *Client) AbortUpload(ctx context.Context, key, id string) error {
	_, err := c.s3.AbortMultipartUpload(ctx, &s3.AbortMultipartUploadInput{Bucket: &c.bucket, Key: &key, UploadId: &id})
	return c.wrapError("abort the upload of", key, err)
}

func (c *Client) listParts(ctx context.Context, key, id string) ([]types.Part, error) {
	response, err := c.s3.ListParts(ctx, &s3.ListPartsInput{Bucket: &c.bucket, Key: &key, UploadId: &id})
	if err != nil {
		return nil, c.wrapError("list the parts of", key, err)
	}
	return response.Parts, nil
}
