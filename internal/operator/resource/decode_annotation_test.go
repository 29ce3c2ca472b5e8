package resource

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// TestHugeQuantity verifies that a tenant cannot exhaust the operator's CPU and memory by writing a quantity with a
// huge exponent into a pod annotation.
func TestHugeQuantity(t *testing.T) {
	pod := &corev1.Pod{Annotations: map[string]string{}}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for _, annotation := range []string{
			`{"resources":{"limits":{"cpu":"1e-999999999"}}}`,
			`{"resources":{"limits":{"cpu":" 1e-999999999"}}}`,
			`{"resources":{"limits":{"cpu":"1e-999999999\u00a0"}}}`,
			`{"resources":{"limits":{"cpu":"1e-999999999","cpu":"1"}},"Resources":{"requests":{"cpu":"1E+999999999"}}}`,
		} {
			pod.Annotations[AnnotationInPlace], pod.Annotations[AnnotationInputs] = annotation, annotation
			if _, ok := readInPlaceInputs(pod); ok && annotation[len(annotation)-3] != '1' {
				t.Errorf("%s was accepted", annotation)
			}
			readRestartInputs(pod.Annotations)
		}
	}()
	select {
	case <-done:
	case <-time.After(10 * time.Second):
		t.Fatal("decoding timed out")
	}
}
