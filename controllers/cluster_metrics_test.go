package controllers

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestClientGauges verifies the series behind the alerts on clients, which exist only while a client has to act.
func TestClientGauges(t *testing.T) {
	o := &state.Observation{Certificates: state.Certificates{Rotation: &state.Rotation{}}}
	if got := clientGauges(o); len(got) != 0 {
		t.Errorf("got %+v", got)
	}
	o.Certificates.Rotation.GracePeriodEnd = "1970-01-01T00:01:00Z"
	o.ExpiringClients = []state.ExpiringClient{{User: "traefik", Address: "10.0.0.5", NotAfter: 90}}
	want := gaugeValues{{metricExpiringClient, 90, []string{"traefik", "10.0.0.5"}}, {metricRotationDeadline, 60, nil}}
	if got := clientGauges(o); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
