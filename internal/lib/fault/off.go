//go:build !faults

package fault

import (
	"net/http"

	"google.golang.org/grpc"
)

// Kubernetes returns next unchanged, because fault injection is disabled in this build.
func Kubernetes(next http.RoundTripper) http.RoundTripper { return next }

// Agent returns next unchanged, because fault injection is disabled in this build.
func Agent(next http.RoundTripper) http.RoundTripper { return next }

// EtcdDialOption returns an option with no effect, because fault injection is disabled in this build.
func EtcdDialOption() grpc.DialOption { return grpc.EmptyDialOption{} }
