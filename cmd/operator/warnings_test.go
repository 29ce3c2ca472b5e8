package main

import (
	"context"
	"slices"
	"testing"
)

type warningList []string

func (l *warningList) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	*l = append(*l, text)
}

func TestWarningFilter(t *testing.T) {
	const other = `would violate PodSecurity "restricted:latest"`
	var logged warningList
	for _, text := range []string{"v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice", other} {
		warningFilter{&logged}.HandleWarningHeaderWithContext(t.Context(), 299, "-", text)
	}
	if !slices.Equal(logged, []string{other}) {
		t.Errorf("logged %q", logged)
	}
}
