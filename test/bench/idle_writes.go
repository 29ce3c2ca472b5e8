package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// measureIdleWrites counts the write requests that the API server handles while the cluster is in steady state. The
// API server's metrics do not identify the client, so the result is an upper bound for the operator. It includes the
// writes of all clients to all resources except ignoredResources.
func (b *bench) measureIdleWrites(ctx context.Context) error {
	if err := b.removeClusters(ctx, bareCluster{}); err != nil {
		return err
	}
	if err := sleep(ctx, 20*time.Second); err != nil { // Wait for the writes caused by the removal to finish.
		return err
	}
	return b.printIdleWrites(ctx, "operator.idle.writes", b.options.idleDuration)
}

// printIdleWrites counts the API server's write requests for the duration, and prints the result under the name.
func (b *bench) printIdleWrites(ctx context.Context, name string, duration time.Duration) error {
	before, err := b.countAPIWrites(ctx)
	if err != nil {
		return err
	}
	if err := b.Create(ctx, newCanary()); err != nil {
		return fmt.Errorf("create the canary: %w", err)
	}
	if err := sleep(ctx, duration); err != nil {
		return err
	}
	after, err := b.countAPIWrites(ctx)
	if err != nil {
		return err
	}
	if after[canaryWrite]-before[canaryWrite] < 1 {
		return fmt.Errorf("the metrics did not count the bench's own write: they prove nothing")
	}
	after[canaryWrite]--
	total := 0.0
	for _, request := range slices.Sorted(maps.Keys(after)) {
		if increase := after[request] - before[request]; increase > 0 {
			printNote("at rest: %s %.0f times in %v", request, increase, duration)
			total += increase
		}
	}
	printResult(name, total, "requests", atMost(0))
	return nil
}

// newCanary returns an object whose creation proves that the metrics count writes. That write is subtracted from the
// result.
func newCanary() *corev1.ConfigMap {
	return &corev1.ConfigMap{GenerateName: "canary-", Namespace: namespace}
}

const canaryWrite = "POST configmaps"

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

var writeVerbs = []string{"POST", "PUT", "PATCH", "APPLY", "DELETE", "DELETECOLLECTION"}

// ignoredResources are written routinely by kubelets and other clients. Of these, the operator's Role allows only
// Leases, which are deliberately not counted.
var ignoredResources = []string{"leases", "nodes", "tokenreviews", "subjectaccessreviews", "serviceaccounts/token"}

// countAPIWrites returns the number of write requests that the API server has handled, keyed by "VERB resource".
func (b *bench) countAPIWrites(ctx context.Context) (map[string]float64, error) {
	text, err := b.clientset.RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the API server's metrics: %w", err)
	}
	counts := map[string]float64{}
	lines := bufio.NewScanner(bytes.NewReader(text))
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		series, value, ok := strings.Cut(lines.Text(), "} ")
		labels, isRequests := strings.CutPrefix(series, "apiserver_request_total{")
		if !ok || !isRequests {
			continue
		}
		verb, resource := labelValue(labels, "verb"), labelValue(labels, "resource")
		if sub := labelValue(labels, "subresource"); sub != "" && resource != "nodes" {
			resource += "/" + sub
		}
		if !slices.Contains(writeVerbs, verb) || slices.Contains(ignoredResources, resource) {
			continue
		}
		number, err := strconv.ParseFloat(value, 64)
		if err != nil {
			return nil, fmt.Errorf("read the metric %q: %w", lines.Text(), err)
		}
		counts[verb+" "+resource] += number
	}
	if len(counts) == 0 {
		return nil, fmt.Errorf("the API server's metrics count no write at all: apiserver_request_total is missing")
	}
	return counts, lines.Err()
}

// labelValue returns the value of one label from a list such as a="x",b="y".
func labelValue(labels, name string) string {
	_, rest, ok := strings.Cut(","+labels, ","+name+`="`)
	if !ok {
		return ""
	}
	value, _, _ := strings.Cut(rest, `"`)
	return value
}
