package main

import (
	"context"
	"strings"

	"k8s.io/client-go/rest"
)

// warningFilter drops the API server's warning that Endpoints are deprecated. The check of a move's old names reads them twice a
// minute, because kube-dns needs them. A handler that logs each text only once would have to remember the texts of all tenants.
type warningFilter struct {
	next rest.WarningHandlerWithContext
}

// HandleWarningHeaderWithContext implements rest.WarningHandlerWithContext.
func (f warningFilter) HandleWarningHeaderWithContext(ctx context.Context, code int, agent, text string) {
	if !strings.HasPrefix(text, "v1 Endpoints is deprecated") {
		f.next.HandleWarningHeaderWithContext(ctx, code, agent, text)
	}
}
