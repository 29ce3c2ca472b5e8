package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// metric holds the name, type, help text and label names of one metric.
type metric struct {
	name, kind, help string
	labels           []string
}

// describeMetrics returns the metrics of the collectors, sorted by name.
func describeMetrics(collectors []prometheus.Collector) ([]metric, error) {
	var metrics []metric
	for _, c := range collectors {
		descriptions := make(chan *prometheus.Desc, 100)
		c.Describe(descriptions)
		close(descriptions)
		count := len(descriptions)
		for d := range descriptions {
			m, err := parseDesc(d)
			if err != nil {
				return nil, err
			}
			if m.kind, err = metricType(c, m.name, count); err != nil {
				return nil, fmt.Errorf("%s: %w", m.name, err)
			}
			metrics = append(metrics, m)
		}
	}
	slices.SortFunc(metrics, func(a, b metric) int { return strings.Compare(a.name, b.name) })
	return metrics, nil
}

// parseDesc parses the string form of a Desc, because a Desc has no accessors.
func parseDesc(d *prometheus.Desc) (m metric, err error) {
	if _, err := fmt.Sscanf(d.String(), "Desc{fqName: %q, help: %q,", &m.name, &m.help); err != nil {
		return m, fmt.Errorf("read %s: %w", d, err)
	}
	_, labels, found := strings.Cut(d.String(), "variableLabels: {")
	if !found {
		return m, fmt.Errorf("read %s: it names no labels", d)
	}
	m.labels = strings.FieldsFunc(strings.TrimSuffix(labels, "}}"), func(r rune) bool { return r == ',' })
	return m, nil
}

// metricType returns the type of one of the count metrics of a collector. A collector of several metrics declares no
// types, so the naming convention decides.
func metricType(c prometheus.Collector, name string, count int) (string, error) {
	switch {
	case count > 1 && strings.HasSuffix(name, "_total"):
		return "counter", nil
	case count > 1:
		return "gauge", nil
	}
	switch c.(type) {
	case *prometheus.GaugeVec:
		return "gauge", nil
	case *prometheus.CounterVec:
		return "counter", nil
	case *prometheus.HistogramVec:
		return "histogram", nil
	case *prometheus.SummaryVec:
		return "summary", nil
	}
	r := prometheus.NewRegistry()
	if err := r.Register(c); err != nil {
		return "", err
	}
	families, err := r.Gather()
	if err != nil || len(families) != 1 {
		return "", fmt.Errorf("it has %d series: %w", len(families), err)
	}
	return strings.ToLower(families[0].GetType().String()), nil
}
