package output

import (
	"context"
	"errors"
	"net/url"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
)

// strayPeriodPattern matches the period that a caller puts after an error which ends with the lines of FormatDiagnosis.
var strayPeriodPattern = regexp.MustCompile(`(?m)^\.( |$)`)

// FormatError returns the text of an error for the user, with advice for common errors from the API server.
func FormatError(err error) string {
	text := strings.TrimSuffix(strayPeriodPattern.ReplaceAllString(err.Error(), ""), ".")
	var urlErr *url.Error
	switch {
	case strings.HasSuffix(text, "\n"): // It ends with the operator's advice.
		return strings.TrimSuffix(text, "\n")
	case apierrors.IsForbidden(err), strings.Contains(text, "is forbidden: User"):
		return text + ".\nYou do not have this permission. " + DocsURL("kubectl-quorate.md") +
			" lists the permissions that each command needs. Ask your cluster administrator for them."
	case apierrors.IsUnauthorized(err):
		return text + ".\nThe API server rejected your credentials. Log in again, or check the user in `kubectl config view --minify`."
	case meta.IsNoMatchError(err), strings.Contains(text, "could not find the requested resource"):
		return "Quorate is not installed in this Kubernetes cluster: the EtcdCluster resource type was not found. " +
			"Check `kubectl config current-context`, or see " + DocsURL("install.md") + " to install it."
	case errors.As(err, &urlErr) && !errors.Is(err, context.Canceled):
		return text + ".\nCannot reach the API server. Check its address: kubectl config view --minify"
	case trailingCommand(text) != "": // A period would be copied together with the command.
		return text
	}
	return text + "."
}
