package bounds

import (
	"errors"
	"net/http"
	"path"
	"strings"
)

// maxLimitRangeListBytes is small because each default in a LimitRange is copied into the pod of a dry run.
const maxLimitRangeListBytes = 64 << 10

// WrapTransport adds size limits to a transport to the API server. Reading an oversized list of Events, ResourceQuotas
// or LimitRanges fails with an error for which IsTooLarge is true. Namespaced reads during a reconcile are charged to
// its ReadBudget.
func WrapTransport(next http.RoundTripper) http.RoundTripper {
	return limitedTransport{next}
}

// IsTooLarge reports whether err means that a list exceeded its size limit.
func IsTooLarge(err error) bool {
	_, ok := errors.AsType[*http.MaxBytesError](err)
	return ok
}

type limitedTransport struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t limitedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := t.RoundTripper.RoundTrip(req)
	if err != nil || req.Method != http.MethodGet {
		return resp, err
	}
	switch path.Base(req.URL.Path) {
	case "events", "resourcequotas":
		resp.Body = http.MaxBytesReader(nil, resp.Body, MaxEventListBytes)
	case "limitranges":
		resp.Body = http.MaxBytesReader(nil, resp.Body, maxLimitRangeListBytes)
	}
	if p, ok := req.Context().Value(readTrackerKey{}).(*readTracker); ok && strings.Contains(req.URL.Path, "/namespaces/") {
		resp.Body = trackedBody{resp.Body, p}
	}
	return resp, nil
}

// WrappedRoundTripper returns the underlying transport, for client-go.
func (t limitedTransport) WrappedRoundTripper() http.RoundTripper { return t.RoundTripper }
