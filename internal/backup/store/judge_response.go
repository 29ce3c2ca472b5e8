package store

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/xml"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	// lostUploadCodes are errors after which only a new upload helps.
	lostUploadCodes = []string{"NoSuchUpload", "InvalidPart", "InvalidBlockList"}
	// throttlingCodes ask for fewer requests, whatever their status.
	throttlingCodes = []string{"Throttling", "ThrottlingException", "KMS.ThrottlingException", "rateLimitExceeded"}
)

// judgeResponse returns the fault of a response before any SDK has seen it. It is zero for a success.
func judgeResponse(response *http.Response, body []byte) fault {
	// S3 answers the end of a multipart upload with 200 at once, and may report an error only in the body.
	hasLateError := response.Request.Method == http.MethodPost && bytes.Contains(body, []byte("<Error>"))
	if response.StatusCode < http.StatusBadRequest && !hasLateError {
		return fault{}
	}

	r := parseErrorDocument(body)
	r.status, r.code = response.StatusCode, cmp.Or(response.Header.Get("X-Ms-Error-Code"), r.code)

	f := r.classify()
	f.isFinal = slices.Contains(lostUploadCodes, r.code)
	isBusy := r.status == http.StatusTooManyRequests || r.status == http.StatusServiceUnavailable || slices.Contains(throttlingCodes, r.code)
	f.isThrottling, f.retryAfter = isBusy && f.isRepeatable(), parseRetryAfter(response.Header.Get("Retry-After"))
	return f
}

// parseErrorDocument returns the code and the message of an error in the XML of S3 and Azure, or in the JSON of Google.
func parseErrorDocument(body []byte) errorResponse {
	var inXML struct{ Code, Message string }
	if xml.Unmarshal(body, &inXML) == nil {
		line, _, _ := strings.Cut(inXML.Message, "\n") // Azure's other lines have the request's ID and time.
		return errorResponse{code: inXML.Code, message: line}
	}

	var inJSON struct {
		Error struct {
			Errors []struct{ Reason, Message string }
		}
	}
	if json.Unmarshal(body, &inJSON) != nil || len(inJSON.Error.Errors) == 0 {
		return errorResponse{}
	}
	return errorResponse{code: inJSON.Error.Errors[0].Reason, message: inJSON.Error.Errors[0].Message}
}

// parseRetryAfter returns the pause that the header asks for in seconds or as a date, or zero.
func parseRetryAfter(value string) (pause time.Duration) {
	if seconds, err := strconv.ParseInt(value, 10, 32); err == nil {
		pause = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(value); err == nil {
		pause = time.Until(at)
	}
	return min(max(0, pause), maxRetryAfter)
}
