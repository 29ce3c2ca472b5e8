// Command prometheus converts the monitors and rules of config/monitoring into a Prometheus configuration. It uses the
// code of the Prometheus operator, so that the tests run the same configuration as the users of that operator.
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
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// prometheusVersion is the version of bin/prometheus, which make installs.
const prometheusVersion = "2.34.0"

// rulesConfigMap names the ConfigMap with the rules. Prometheus reads them from /etc/prometheus/rules/rules.
const rulesConfigMap = "rules"

func main() {
	if err := run(os.Stdin, os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "prometheus:", err)
		os.Exit(1)
	}
}

func run(in io.Reader, out string) error {
	objects, err := readManifests(in)
	if err != nil {
		return err
	}
	p := &monitoringv1.Prometheus{Name: "test", Namespace: "monitoring"}
	p.Spec.Version, p.Spec.ScrapeInterval, p.Spec.EvaluationInterval = prometheusVersion, "5s", "5s"
	p.Spec.RuleSelector = &metav1.LabelSelector{}
	generator, err := prometheus.NewConfigGenerator(nil, p)
	if err != nil {
		return err
	}
	config, err := generator.GenerateServerConfiguration(p, objects.serviceMonitors, objects.podMonitors, nil, nil,
		assets.NewTestStoreBuilder(newTokenSecret()), nil, nil, nil, []string{rulesConfigMap})
	if err != nil {
		return err
	}
	// In a pod, the Prometheus operator's config-reloader would substitute these variables.
	expandedConfig := strings.NewReplacer("$(SHARD)", "0", "$(POD_NAME)", "prometheus-test-0").Replace(string(config))
	if err := os.WriteFile(filepath.Join(out, "prometheus.yaml"), []byte(expandedConfig), 0o644); err != nil {
		return err
	}
	text, err := yaml.Marshal(objects.rules)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(out, "rules.yaml"), text, 0o644)
}

// newTokenSecret returns the Secret of the ServiceMonitor as Kubernetes would fill it, with the token from the environment.
func newTokenSecret() *corev1.Secret {
	return &corev1.Secret{
		Namespace: "quorate-system", Name: "quorate-metrics-scraper",
		Data: map[string][]byte{corev1.ServiceAccountTokenKey: []byte(os.Getenv("METRICS_TOKEN"))},
	}
}

// monitoringObjects holds the monitors and rules of the manifests. The maps are keyed by NAMESPACE/NAME.
type monitoringObjects struct {
	serviceMonitors map[string]*monitoringv1.ServiceMonitor
	podMonitors     map[string]*monitoringv1.PodMonitor
	rules           monitoringv1.PrometheusRuleSpec
}

func readManifests(in io.Reader) (*monitoringObjects, error) {
	text, err := io.ReadAll(in)
	if err != nil {
		return nil, err
	}
	objects := &monitoringObjects{serviceMonitors: map[string]*monitoringv1.ServiceMonitor{}, podMonitors: map[string]*monitoringv1.PodMonitor{}}
	for _, document := range bytes.Split(text, []byte("\n---\n")) {
		if err := objects.addDocument(document); err != nil {
			return nil, err
		}
	}
	if len(objects.serviceMonitors) == 0 || len(objects.podMonitors) == 0 || len(objects.rules.Groups) == 0 {
		return nil, errors.New("the manifests lack a ServiceMonitor, a PodMonitor or a PrometheusRule")
	}
	return objects, nil
}

// addDocument decodes one YAML document. It rejects unknown fields, as the API server does.
func (m *monitoringObjects) addDocument(document []byte) error {
	var meta metav1.PartialObjectMetadata
	if err := yaml.Unmarshal(document, &meta); err != nil {
		return err
	}
	key := meta.Namespace + "/" + meta.Name
	var err error
	switch meta.Kind {
	case monitoringv1.ServiceMonitorsKind:
		m.serviceMonitors[key] = &monitoringv1.ServiceMonitor{}
		err = yaml.UnmarshalStrict(document, m.serviceMonitors[key])
	case monitoringv1.PodMonitorsKind:
		m.podMonitors[key] = &monitoringv1.PodMonitor{}
		err = yaml.UnmarshalStrict(document, m.podMonitors[key])
	case monitoringv1.PrometheusRuleKind:
		var rule monitoringv1.PrometheusRule
		err = yaml.UnmarshalStrict(document, &rule)
		err = errors.Join(append(operator.ValidateRule(rule.Spec, model.UTF8Validation, parser.Options{}), err)...)
		m.rules.Groups = append(m.rules.Groups, rule.Spec.Groups...)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", meta.Kind, key, err)
	}
	return nil
}
