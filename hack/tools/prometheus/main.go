// Command prometheus does what the Prometheus operator does with the monitors and rules of config/monitoring: it
// writes the configuration of a Prometheus, through that operator's own code. So the tests see what its users get.
//
//	prometheus OUT <MANIFESTS    writes OUT/prometheus.yaml and OUT/rules.yaml
package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"github.com/prometheus-operator/prometheus-operator/pkg/assets"
	"github.com/prometheus-operator/prometheus-operator/pkg/operator"
	"github.com/prometheus-operator/prometheus-operator/pkg/prometheus"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// version is that of the Prometheus that make brings: bin/prometheus.
const version = "2.34.0"

// rules is the ConfigMap with the rules: the Prometheus looks for them in /etc/prometheus/rules/rules.
const rules = "rules"

func main() {
	if err := run(os.Stdin, os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "prometheus:", err)
		os.Exit(1)
	}
}

func run(in io.Reader, out string) error {
	found, err := read(in)
	if err != nil {
		return err
	}
	p := &monitoringv1.Prometheus{ObjectMeta: metav1.ObjectMeta{Name: "test", Namespace: "monitoring"}}
	p.Spec.Version, p.Spec.ScrapeInterval, p.Spec.EvaluationInterval = version, "5s", "5s"
	p.Spec.RuleSelector = &metav1.LabelSelector{}
	generator, err := prometheus.NewConfigGenerator(nil, p)
	if err != nil {
		return err
	}
	// The monitors name no Secret or ConfigMap: the store is asked for none.
	config, err := generator.GenerateServerConfiguration(p, found.services, found.pods, nil, nil,
		assets.NewStoreBuilder(nil, nil), nil, nil, nil, []string{rules})
	if err != nil {
		return err
	}
	// In a pod the operator's config-reloader fills these in.
	filled := strings.NewReplacer("$(SHARD)", "0", "$(POD_NAME)", "prometheus-test-0").Replace(string(config))
	if err := os.WriteFile(filepath.Join(out, "prometheus.yaml"), []byte(filled), 0o644); err != nil {
		return err
	}
	text, err := yaml.Marshal(found.rules)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(out, "rules.yaml"), text, 0o644)
}

// monitoring is what the manifests ask of a Prometheus.
type monitoring struct {
	services map[string]*monitoringv1.ServiceMonitor
	pods     map[string]*monitoringv1.PodMonitor
	rules    monitoringv1.PrometheusRuleSpec
}

func read(in io.Reader) (*monitoring, error) {
	text, err := io.ReadAll(in)
	if err != nil {
		return nil, err
	}
	found := &monitoring{services: map[string]*monitoringv1.ServiceMonitor{}, pods: map[string]*monitoringv1.PodMonitor{}}
	for _, document := range bytes.Split(text, []byte("\n---\n")) {
		if err := found.add(document); err != nil {
			return nil, err
		}
	}
	if len(found.services) == 0 || len(found.pods) == 0 || len(found.rules.Groups) == 0 {
		return nil, errors.New("the manifests lack a ServiceMonitor, a PodMonitor or a PrometheusRule")
	}
	return found, nil
}

// add takes one object in. An unknown field is an error, as it is for an API server.
func (m *monitoring) add(document []byte) error {
	var kind metav1.PartialObjectMetadata
	if err := yaml.Unmarshal(document, &kind); err != nil {
		return err
	}
	key := kind.Namespace + "/" + kind.Name
	var err error
	switch kind.Kind {
	case monitoringv1.ServiceMonitorsKind:
		m.services[key] = &monitoringv1.ServiceMonitor{}
		err = yaml.UnmarshalStrict(document, m.services[key])
	case monitoringv1.PodMonitorsKind:
		m.pods[key] = &monitoringv1.PodMonitor{}
		err = yaml.UnmarshalStrict(document, m.pods[key])
	case monitoringv1.PrometheusRuleKind:
		var rule monitoringv1.PrometheusRule
		err = yaml.UnmarshalStrict(document, &rule)
		err = errors.Join(append(operator.ValidateRule(rule.Spec, model.UTF8Validation, parser.Options{}), err)...)
		m.rules.Groups = append(m.rules.Groups, rule.Spec.Groups...)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", kind.Kind, key, err)
	}
	return nil
}
