package importer

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
)

// The annotations of a move with every field set, as the first release writes them.
const (
	releasedRecord = `{"source":"StatefulSet old","clusterID":"cdf818194e3a8c32","fence":"71756f72aabbccdd","recreatedAs":"uid-2",
		"bootstrap":{},"whenDeleted":"Retain","fileHash":7,"newCAs":["demo-ca"],"fencedAt":"2027-01-02T03:04:05Z",
		"auth":{"enabled":true,"revision":4},"expectedPause":6000000000,"minRevision":40,"revision":42,
		"canceled":true,"pvcs":["uid-3"],"keepsVolumes":true}`
	releasedClaim = `{"fence":"71756f72aabbccdd","server":"https://kubernetes.example","namespace":"default","name":"demo","replicas":3,
		"services":[{"name":"old","selector":{"app":"old"},"publishNotReady":true,"port":{"port":2379,"targetPort":"client"},"redirect":"EndpointSlice"}],
		"revision":42,"auth":{"enabled":true,"revision":4},"undoing":true,"canceled":true,"open":true}`
)

// A move that an earlier release has begun can be finished or undone, because no field of its annotations is lost or renamed.
func TestAnnotationsKeepTheirForm(t *testing.T) {
	object := &corev1.Secret{}
	object.Annotations = map[string]string{annotationRecord: releasedRecord, "claim": releasedClaim}

	record := decodeRecord(object)
	if !record.IsFenced {
		t.Error("a record with fencedAt is not fenced")
	}
	annotation.Write(object, annotationRecord, record)
	annotation.Write(object, "claim", annotation.Read[source.Claim](object, "claim"))

	for key, released := range map[string]string{annotationRecord: releasedRecord, "claim": releasedClaim} {
		if diff := cmp.Diff(parseJSON(t, released), parseJSON(t, object.Annotations[key])); diff != "" {
			t.Errorf("%s changes when it is read and written (-released +now):\n%s", key, diff)
		}
	}
}

func parseJSON(t *testing.T, text string) (fields map[string]any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &fields); err != nil {
		t.Fatal(err)
	}
	return fields
}
