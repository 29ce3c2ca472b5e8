package store

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/freeport"
)

// newGoogleWithoutKey returns a store that accepts only the token from the metadata server at an address on loopback.
func newGoogleWithoutKey(t *testing.T, metadataAddress string) storeFixture {
	t.Helper()
	t.Setenv("GCE_METADATA_HOST", metadataAddress)
	t.Setenv("GOOGLE_APPLICATION_CREDENTIALS", "")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+canaryToken {
			w.WriteHeader(http.StatusUnauthorized)
		}
		_, _ = io.WriteString(w, "{}")
	}))
	t.Cleanup(server.Close)
	return storeFixture{options: Options{URL: "gs://bucket", Endpoint: server.URL}, canaries: canaries}
}

// TestMetadataServerStartsLate verifies that a missing identity is not remembered, as a new pod on GKE needs it.
func TestMetadataServerStartsLate(t *testing.T) {
	address := freeport.Address(t)
	fixture := newGoogleWithoutKey(t, address)
	s := fixture.openStore(t)
	fixture.assertError(t, s.Check(t.Context()), NoIdentity)

	metadata := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"access_token": "`+canaryToken+`", "token_type": "Bearer", "expires_in": 3600}`)
	}))
	listener, err := net.Listen("tcp", address)
	must(t, err)
	must(t, metadata.Listener.Close())
	metadata.Listener = listener
	metadata.Start()
	t.Cleanup(metadata.Close)

	must(t, s.Check(t.Context()))
	must(t, fixture.openStore(t).Check(t.Context()))
}

func TestWorkloadIdentityWithoutBinding(t *testing.T) {
	metadata := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "Unable to generate access token; IAM returned 403 Forbidden: Permission 'iam.serviceAccounts.getAccessToken' denied", http.StatusForbidden)
	}))
	t.Cleanup(metadata.Close)

	fixture := newGoogleWithoutKey(t, metadata.Listener.Addr().String())
	for call, err := range callAllOperations(t.Context(), fixture.openStore(t)) {
		if fixture.assertError(t, err, NoIdentity); err != nil && !strings.Contains(err.Error(), "issues no token for the Job's ServiceAccount (HTTP 403)") {
			t.Errorf("%s: %v", call, err)
		}
	}
}

// TestRefusedAbortHidesNoCause verifies the error of an upload whose credentials lack the optional s3:AbortMultipartUpload.
func TestRefusedAbortHidesNoCause(t *testing.T) {
	s := openS3With(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		switch r.Method {
		case http.MethodPut:
			answerWithError(w, r, http.StatusServiceUnavailable, "SlowDown")
		case http.MethodDelete:
			answerWithError(w, r, http.StatusForbidden, "AccessDenied")
		default:
			next.ServeHTTP(w, r)
		}
	})
	storeFixture{}.assertError(t, s.PutBytes(t.Context(), "a", true, make([]byte, 3*partSize)), Interrupted)
}

// TestAzureRegionBehindTheSDK uses an account that refuses every API version of the last years.
func TestAzureRegionBehindTheSDK(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if versions := r.Header.Values("X-Ms-Version"); len(versions) != 1 || versions[0] > "2023" {
			t.Errorf("%s has the API versions %q", r.Method, versions)
		}
		answerWithError(w, r, http.StatusForbidden, "AuthorizationFailure")
	}))
	t.Cleanup(server.Close)

	options := newCloudOptions(t, newCertificate(t), server.URL)
	for _, name := range []string{"azblob", "azblob sas"} {
		assertAllOperationsFail(t, options[name], AccessDenied)
	}
}
