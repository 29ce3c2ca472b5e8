package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// sizeMeasurement runs only if it is named. sizeChartCommand summarizes its saved results again.
	sizeMeasurement  = "size"
	sizeChartCommand = "size-chart"
	productionSample = "config/samples/production.yaml"
	gibibyte         = 1 << 30
)

// sizeOptions holds the flags of the size measurement.
type sizeOptions struct{ sizes, operations, resultsDir string }

func (o *sizeOptions) bindFlags() {
	flag.StringVar(&o.sizes, "sizes", "0.5,2,6", "size: comma-separated sizes of the database, in GiB")
	flag.StringVar(&o.operations, "operations", "", "size: comma-separated operations; empty: all")
	flag.StringVar(&o.resultsDir, "results", "dist/bench", "size: directory for results, chart and logs")
}

// parseSizes returns the sizes in GiB, in ascending order.
func (o sizeOptions) parseSizes() (sizes []float64, _ error) {
	for text := range strings.SplitSeq(o.sizes, ",") {
		size, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		if isValid := err == nil && size >= 0.01; !isValid {
			return nil, fmt.Errorf("BENCH_SIZES has %q. Use sizes in GiB of at least 0.01, such as 0.5,2,6", text)
		}
		sizes = append(sizes, size)
	}
	slices.Sort(sizes)
	return slices.Compact(sizes), nil
}

// selectOperations returns the operations in the order in which they run. A restore includes the backup that it needs.
func (o sizeOptions) selectOperations() ([]sizeOperation, error) {
	if o.operations == "" {
		return sizeOperations, nil
	}
	var known []string
	for _, operation := range sizeOperations {
		known = append(known, operation.name)
	}
	names := strings.Split(o.operations, ",")
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("BENCH_OPERATIONS has %q. Use some of %s", name, strings.Join(known, ","))
		}
	}
	if slices.Contains(names, restoreOperation) {
		names = append(names, backupOperation)
	}
	return slices.DeleteFunc(slices.Clone(sizeOperations), func(o sizeOperation) bool { return !slices.Contains(names, o.name) }), nil
}

// readClusterSpec returns the spec of the EtcdCluster in a sample. It has a quota.
func readClusterSpec(path string) (v1alpha1.EtcdClusterSpec, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return v1alpha1.EtcdClusterSpec{}, err
	}
	for document := range strings.SplitSeq(string(text), "\n---") {
		var c v1alpha1.EtcdCluster
		if yaml.Unmarshal([]byte(document), &c) == nil && c.Kind == v1alpha1.KindEtcdCluster && c.Spec.Etcd.QuotaBackend != nil {
			return c.Spec, nil
		}
	}
	return v1alpha1.EtcdClusterSpec{}, fmt.Errorf("%s has no EtcdCluster with a quota", path)
}
