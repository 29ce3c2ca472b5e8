package bounds

import (
	"errors"
	"net/http"
	"path"
	"strings"
)

// maxLimitRanges is small: each default in a LimitRange is copied into the pod of a dry run.
const maxLimitRanges = 64 << 10

// Events wraps the transport to the API server: reading a list of Events, ResourceQuotas or LimitRanges fails
// where that is TooLong. What a pass reads counts for its Reads.
func Events(next http.RoundTripper) http.RoundTripper { return events{next} }

// TooLong reports whether a list was not read because of its length.
func TooLong(err error) bool {
	_, is := errors.AsType[*http.MaxBytesError](err)
	return is
}

type events struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (e events) RoundTrip(req *http.Request) (*http.Response, error) {
	answer, err := e.RoundTripper.RoundTrip(req)
	if err != nil || req.Method != http.MethodGet {
		return answer, err
	}
	switch path.Base(req.URL.Path) {
	case "events", "resourcequotas":
		answer.Body = http.MaxBytesReader(nil, answer.Body, MaxEvents)
	case "limitranges":
		answer.Body = http.MaxBytesReader(nil, answer.Body, maxLimitRanges)
	}
	if p, ok := req.Context().Value(passKey{}).(*pass); ok && strings.Contains(req.URL.Path, "/namespaces/") {
		answer.Body = counted{answer.Body, p}
	}
	return answer, nil
}

// WrappedRoundTripper tells client-go what is below.
func (e events) WrappedRoundTripper() http.RoundTripper { return e.RoundTripper }
