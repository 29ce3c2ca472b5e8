package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// TestLongEventsAreNotRead verifies that client-go returns http.MaxBytesError for an oversized list of Events, and
// that the limit does not apply to other kinds.
func TestLongEventsAreNotRead(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"items":[{"metadata":{"name":"a"},"message":%q}]}`, strings.Repeat("a", bounds.MaxEventListBytes))
	}))
	defer server.Close()
	config := &rest.Config{Host: server.URL}
	config.Wrap(bounds.WrapTransport)
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	var maxBytesErr *http.MaxBytesError
	if _, err := client.CoreV1().Events("tenant").List(t.Context(), metav1.ListOptions{}); !errors.As(err, &maxBytesErr) {
		t.Errorf("Events: %v", err)
	}
	if pods, err := client.CoreV1().Pods("tenant").List(t.Context(), metav1.ListOptions{}); err != nil || len(pods.Items) != 1 {
		t.Errorf("pods: %v", err)
	}
}
