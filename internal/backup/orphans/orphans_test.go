package orphans

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// answers has the result of a Get for each namespace. Other namespaces have no cluster.
type answers map[string]error

func (a answers) Get(_ context.Context, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	if err, ok := a[key.Namespace]; ok {
		return err
	}
	return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

func (answers) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return errors.ErrUnsupported
}

func inNamespaces(namespaces ...string) (l backupformat.LookAlikes) {
	for hour, namespace := range namespaces {
		l.Accepted = append(l.Accepted, backupformat.LookAlike{Namespace: namespace, Cluster: "demo", LastBackup: time.Date(2026, 1, 2, hour, 0, 0, 0, time.UTC)})
	}
	return l
}

// TestOnlyKnownAbsenceMakesOrphans verifies that a cluster that exists, or may exist, is never named, even if the cache lacks it.
func TestOnlyKnownAbsenceMakesOrphans(t *testing.T) {
	live := answers{"running": nil, "closed": apierrors.NewForbidden(schema.GroupResource{}, "demo", errors.ErrUnsupported)}

	found, err := Find(t.Context(), answers{}, live, inNamespaces("older", "running", "newer", "closed", "no name'"))

	const want = "newer/demo (last backup 2026-01-02T02:00:00Z), older/demo (last backup 2026-01-02T00:00:00Z)"
	if err != nil || found.Describe() != want || !found.HasOthers || !found.WasForbidden {
		t.Errorf("found %+v: %v", found, err)
	}
}

// TestOutageIsNoAnswer verifies that a failed lookup neither allows an empty start nor names the namespace.
func TestOutageIsNoAnswer(t *testing.T) {
	_, err := Find(t.Context(), nil, answers{"tenant": apierrors.NewServiceUnavailable("tenant")}, inNamespaces("tenant"))
	if err == nil || strings.Contains(err.Error(), "tenant") {
		t.Errorf("the error is %v", err)
	}
}

func TestDescribeIsBounded(t *testing.T) {
	found, err := Find(t.Context(), nil, answers{}, inNamespaces("a", "b", "c", "d", "e", "f", "g"))
	text := found.Describe()
	if err != nil || !strings.HasPrefix(text, "g/demo") || !strings.HasSuffix(text, "c/demo (last backup 2026-01-02T02:00:00Z) and 2 more") {
		t.Errorf("the text is %q: %v", text, err)
	}
}
