// Package placement predicts whether any node can take a pod together with a new volume. Kubernetes has no dry run for
// scheduling, so the package applies the scheduler's required rules to the objects of the API server. It does not
// count on preemption or on a node autoscaler. See decision 0010.
package placement

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	pageSize = 250
	// maxPages bounds each list.
	maxPages = 100
	// maxCandidates bounds the nodes whose pods are read, because each takes a request.
	maxCandidates = 50
)

// filter is one reason for which the scheduler rules out nodes.
type filter struct {
	cause   string
	accepts func(*corev1.Node) bool
}

// FindObstacle returns a message clause that explains why no node can take the pod and a volume for the unbound PVC.
// It returns "" if a node can. reader must see all namespaces. The clause names no object of another tenant.
func FindObstacle(ctx context.Context, reader client.Reader, pod *corev1.Pod, pvc *corev1.PersistentVolumeClaim) (string, error) {
	class, obstacle, err := findStorageClass(ctx, reader, pvc)
	if class == nil {
		return obstacle, err
	}
	nodes, err := listNodes(ctx, reader)
	if err != nil {
		return "", err
	}
	peerFilters, err := topology{reader, pod, nodes}.buildFilters(ctx)
	if err != nil {
		return "", err
	}
	volumeFilter, err := buildVolumeFilter(ctx, reader, pvc, class)
	if err != nil {
		return "", err
	}
	filters := slices.Concat(buildNodeFilters(pod), peerFilters, []filter{volumeFilter})
	causes, candidates := map[string]bool{}, 0
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		if err := ctx.Err(); err != nil { // A tenant's rules determine how long the filters take.
			return "", err
		}
		if i := slices.IndexFunc(filters, func(f filter) bool { return !f.accepts(nodes[name]) }); i >= 0 {
			causes[filters[i].cause] = true
			continue
		}
		if candidates++; candidates > maxCandidates {
			return fmt.Sprintf("the first %d suitable nodes have no room for its pod", maxCandidates), nil
		}
		cause, err := checkPodsOnNode(ctx, reader, pod, nodes[name])
		if cause == "" {
			return "", err
		}
		causes[cause] = true
	}
	return fmt.Sprintf("no node can take its pod and a new volume (%s)", strings.Join(slices.Sorted(maps.Keys(causes)), "; ")), nil
}

// visitAll lists objects page by page, so that only the parts that visit keeps stay in memory.
func visitAll[T runtime.Object](ctx context.Context, reader client.Reader, empty client.ObjectList, visit func(T), options ...client.ListOption) error {
	token := ""
	for range maxPages {
		page := empty.DeepCopyObject().(client.ObjectList)
		if err := reader.List(ctx, page, append(slices.Clip(options), client.Limit(pageSize), client.Continue(token))...); err != nil {
			return err
		}
		err := meta.EachListItemWithAlloc(page, func(item runtime.Object) error {
			visit(item.(T))
			return nil
		})
		if token = page.GetContinue(); token == "" || err != nil {
			return err
		}
	}
	return fmt.Errorf("a %s has more than %d items", resource.KindOf(empty), maxPages*pageSize)
}
