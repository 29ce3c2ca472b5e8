package store

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go"
	"google.golang.org/api/googleapi"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// errorResponse is a store's response to a request that it rejected. Code and message are untrusted.
type errorResponse struct {
	status        int
	code, message string
	// region is that of the bucket, if S3 has named it.
	region string
}

// extractResponse returns the response that caused err, if there was one.
func extractResponse(err error) (r errorResponse, ok bool) {
	if gcsErr, ok := errors.AsType[*googleapi.Error](err); ok {
		if len(gcsErr.Errors) > 0 {
			r.code = gcsErr.Errors[0].Reason
		}
		return errorResponse{status: gcsErr.Code, code: r.code, message: gcsErr.Message}, true
	}
	if azureErr, ok := errors.AsType[*azcore.ResponseError](err); ok {
		return errorResponse{status: azureErr.StatusCode, code: azureErr.ErrorCode, message: readAzureMessage(azureErr.RawResponse)}, true
	}
	if s3Err, ok := errors.AsType[smithy.APIError](err); ok {
		r.code, r.message = s3Err.ErrorCode(), s3Err.ErrorMessage()
	}
	if cold, ok := errors.AsType[*types.InvalidObjectState](err); ok && cold.StorageClass != "" {
		r.message = strings.TrimSpace("storage class " + string(cold.StorageClass) + " " + string(cold.AccessTier))
	}
	if response, ok := errors.AsType[*awshttp.ResponseError](err); ok && response.HTTPStatusCode() >= 300 {
		r.status, r.region = response.HTTPStatusCode(), regionPattern.FindString(response.Response.Header.Get("X-Amz-Bucket-Region"))
	}
	return r, r.status != 0 || r.code != ""
}

func readAzureMessage(response *http.Response) string {
	body, _ := runtime.Payload(response) // The status is useful without the body too.
	return parseErrorDocument(body).message
}

var (
	errorCodePattern = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]{0,63}$`)
	// quoteReplacer keeps a store's text inside its quotes. The redactor knows this form of a credential, but not that of %q.
	quoteReplacer = strings.NewReplacer(`"`, "'", "`", "'")
	regionPattern = regexp.MustCompile(`^[a-z0-9-]{1,64}$`)
)

// classify tells apart the causes that share a reason, but not a cure.
func (r errorResponse) classify() fault {
	f := fault{reason: r.reason(), detail: r.describe()}
	switch {
	case r.code == "InvalidAccessKeyId", r.code == "XAdminUserNotFound": // The key of another provider gets this answer from Amazon.
		return f.because("the store does not know the access key", advice.SetS3Credentials, advice.SetStoreEndpoint)
	case r.code == "SignatureDoesNotMatch":
		return f.because("the signature does not match, which usually means that the secret key is wrong")
	case r.code == "RequestTimeTooSkewed":
		return f.because("the clocks of the node and the store differ", advice.SynchronizeClocks)
	case r.code == "AuthorizationHeaderMalformed" && !strings.Contains(r.message, "region"):
		return f.because("the store cannot parse the request's credentials", advice.SetS3Credentials)
	case f.reason == Interrupted:
		return f.because("the store answers with an error that may be temporary", advice.CheckStoreServer)
	case f.reason != WrongBucket:
	case r.region != "" && r.status != http.StatusNotFound:
		return f.because("the bucket is in the region "+r.region, advice.SetStoreRegion)
	case r.code == "PermanentRedirect", r.code == "AuthorizationHeaderMalformed", r.code == "IllegalLocationConstraintException":
		return f.because("the store expects another region", advice.SetStoreRegion)
	case r.status/100 == 3:
		return f.because("the server redirects the request", advice.SetStoreEndpoint)
	}
	return f
}

// describe returns the status, the error code and the store's explanation. It quotes only a provider's error document,
// which has a code. Otherwise the author of a Secret could read other servers by naming them as the endpoint.
func (r errorResponse) describe() string {
	const s3MissingCode = "UnknownError"
	switch {
	case r.reason() == ProxyDenied:
		return ""
	case !errorCodePattern.MatchString(r.code) || r.code == s3MissingCode:
		return fmt.Sprintf("HTTP %d", r.status)
	case r.message == "" || r.message == s3MissingCode || r.message == http.StatusText(r.status):
		return fmt.Sprintf("HTTP %d %s", r.status, r.code)
	}
	return fmt.Sprintf(`HTTP %d %s, "%s"`, r.status, r.code, quoteReplacer.Replace(message.Clause(r.message)))
}

// reasonByErrorCode maps the providers' error codes that are more specific than their HTTP status.
var reasonByErrorCode = map[string]Reason{
	// S3
	"NoSuchBucket": WrongBucket, "InvalidBucketName": WrongBucket, "PermanentRedirect": WrongBucket, "AuthorizationHeaderMalformed": WrongBucket,
	"IllegalLocationConstraintException": WrongBucket,
	"NoSuchKey":                          NotFound, "NotFound": NotFound,
	"InvalidAccessKeyId":    BadCredentials,
	"SignatureDoesNotMatch": BadCredentials, "ExpiredToken": BadCredentials, "InvalidToken": BadCredentials,
	"ExpiredTokenException": BadCredentials, "TokenRefreshRequired": BadCredentials,
	"RequestTimeTooSkewed": BadCredentials, "InvalidClientTokenId": BadCredentials,
	"PreconditionFailed": Exists, "ConditionalRequestConflict": Exists,
	"InsufficientStorage": StoreFull, "QuotaExceeded": StoreFull, "XMinioStorageFull": StoreFull, "XMinioAdminBucketQuotaExceeded": StoreFull,
	"SlowDown": Interrupted, "RequestTimeout": Interrupted, "ServiceUnavailable": Interrupted, "InternalError": Interrupted,
	"BadDigest": Interrupted, "IncompleteBody": Interrupted, "OperationAborted": Interrupted, "NoSuchUpload": Interrupted, "InvalidPart": Interrupted,
	"Throttling": Interrupted, "ThrottlingException": Interrupted, "KMS.ThrottlingException": Interrupted, "IDPCommunicationError": Interrupted,
	"InvalidObjectState": ColdStorage,
	"XAdminUserNotFound": BadCredentials, // versitygw
	// Azure
	"ContainerNotFound": WrongBucket, "ContainerBeingDeleted": WrongBucket, "ResourceNotFound": WrongBucket, "AccountIsDisabled": ReadOnly,
	"BlobNotFound": NotFound, "BlobAlreadyExists": Exists, "ConditionNotMet": Exists,
	"AuthenticationFailed": BadCredentials, "InvalidAuthenticationInfo": BadCredentials, "NoAuthenticationInformation": BadCredentials,
	"ServerBusy": Interrupted, "OperationTimedOut": Interrupted, "AccountLimitExceeded": StoreFull, "WriteOperationNotAllowedForAccount": ReadOnly,
	"InvalidBlockList": Interrupted, "BlobArchived": ColdStorage, "BlobBeingRehydrated": ColdStorage,
	// Google
	"conditionNotMet": Exists, "authError": BadCredentials, "quotaExceeded": StoreFull, "conflict": Exists, "rateLimitExceeded": Interrupted,
}

func (r errorResponse) reason() Reason {
	if reason, ok := reasonByErrorCode[r.code]; ok {
		return reason
	}
	switch r.status {
	case http.StatusUnauthorized:
		return BadCredentials
	case http.StatusForbidden:
		return AccessDenied
	case http.StatusNotFound:
		return NotFound
	case http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return WrongBucket
	case http.StatusProxyAuthRequired:
		return ProxyDenied
	case http.StatusPreconditionFailed:
		return Exists
	case http.StatusInsufficientStorage:
		return StoreFull
	case http.StatusMethodNotAllowed:
		return ReadOnly
	case http.StatusTooManyRequests, http.StatusRequestTimeout,
		http.StatusInternalServerError, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return Interrupted
	}
	if r.status/100 == 4 || r.status == http.StatusNotImplemented {
		return Refused
	}
	return Unknown
}
