package resource

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A tenant changes the annotations of their own pod. To decode such a quantity takes minutes, and the memory
// of the operator.
func TestHugeQuantity(t *testing.T) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{}}}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for _, note := range []string{
			`{"resources":{"limits":{"cpu":"1e-999999999"}}}`,
			`{"resources":{"limits":{"cpu":" 1e-999999999"}}}`,
			`{"resources":{"limits":{"cpu":"1e-999999999\u00a0"}}}`,
			`{"resources":{"limits":{"cpu":"1e-999999999","cpu":"1"}},"Resources":{"requests":{"cpu":"1E+999999999"}}}`,
		} {
			pod.Annotations[AnnotationInPlace], pod.Annotations[AnnotationInputs] = note, note
			if _, ok := bears(pod); ok && note[len(note)-3] != '1' {
				t.Errorf("%s is taken", note)
			}
			madeFrom(pod.Annotations)
		}
	}()
	select {
	case <-ended:
	case <-time.After(10 * time.Second):
		t.Fatal("it is still decoding")
	}
}
