package classify

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestScheduling verifies the causes for kube-scheduler's messages. The texts are those of its filter plugins.
func TestScheduling(t *testing.T) {
	for text, want := range map[string][]state.Cause{
		"3 Insufficient cpu, 3 Insufficient memory":                                 {state.CauseInsufficientResources},
		"3 node(s) didn't match Pod's node affinity/selector":                       {state.CauseNodeSelector},
		"3 node(s) didn't match pod anti-affinity rules":                            {state.CausePodAffinity},
		"3 node(s) didn't satisfy existing pods anti-affinity rules":                {state.CausePodAffinity},
		"3 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }": {state.CauseTaint},
		"3 node(s) had untolerated taint(s)":                                        {state.CauseTaint},
		"pod has unbound immediate PersistentVolumeClaims":                          {state.CauseVolumeUnbound},
		"3 node(s) didn't find available persistent volumes to bind":                {state.CauseVolumeUnbound},
		"3 Too many pods": nil,
		"1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict": {
			state.CauseNodeCordoned, state.CauseVolumeNodeAffinity,
		},
		"1 node(s) didn't match pod topology spread constraints, 2 node(s) didn't match PersistentVolume's node affinity": {
			state.CauseTopologySpread, state.CauseVolumeNodeAffinity,
		},
	} {
		if got := Scheduling("0/3 nodes are available: " + text + "."); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}

func TestAPIError(t *testing.T) {
	for message, want := range map[string]state.Cause{
		`pods "demo-2" is forbidden: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2`: state.CauseQuotaExceeded,
		`pods "demo-2" is forbidden: no PriorityClass with name high was found`:                               state.CauseForbidden,
		`etcdserver: request timed out`: "",
	} {
		if got := APIError(message); got != (state.Failure{Cause: want, Message: message}) {
			t.Errorf("got %+v, want the cause %q", got, want)
		}
	}
}

// TestConnectionError classifies the errors of real connections, so that a change of Go's wording is noticed.
func TestConnectionError(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	for url, want := range map[string]state.Cause{
		server.URL:            state.CauseTLSHandshake, // the default client does not trust its certificate
		"https://127.0.0.1:1": state.CauseConnectionRefused,
	} {
		if _, err := http.Get(url); err == nil || ConnectionError(err.Error()).Cause != want {
			t.Errorf("got %v, want an error with the cause %s", err, want)
		}
	}
}
