//go:build envtest

package api

import (
	"errors"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/tier"
)

// The API server's limits for the estimated cost of all CEL expressions of a CRD, and of one expression.
const maxCRDCost, maxExpressionCost = 100_000_000, 10_000_000

// TestCRDLimits verifies that client-side `kubectl apply` can install each CRD, and reports how much of the API server's limits
// each uses. It also writes the report to the file in QUORATE_CRD_REPORT.
func TestCRDLimits(t *testing.T) {
	tier.Declare(t, 3*tier.Seconds, tier.OldestKubernetes)
	var report strings.Builder
	fmt.Fprintf(&report, "Use of the limits, with costs as Kubernetes %s estimates them:\n", readServerVersion(t))
	table := tabwriter.NewWriter(&report, 0, 0, 3, ' ', 0)
	fmt.Fprintf(table, "CRD\tBYTES (OF %d)\tCEL, ALL RULES\tCEL, COSTLIEST RULE\n", validation.TotalAnnotationSizeLimitB)
	for _, file := range crdFiles(t) {
		crd, size := readCRD(t, file), measureAnnotations(t, file)
		if size > validation.TotalAnnotationSizeLimitB {
			t.Errorf("%s needs %d bytes of annotations, which is too large for `kubectl apply`", crd.Name, size)
		}
		total, costliest := measureCost(t, crd)
		rule := "below 10.0%" // The server names only expressions that cost at least 1% of maxCRDCost.
		if costliest != "" {
			rest, _ := measureCost(t, withoutExpression(t, crd, costliest))
			rule = formatPercent(total-rest, maxExpressionCost)
		}
		fmt.Fprintf(table, "%s\t%s %d\t%s\t%s\n",
			crd.Spec.Names.Kind, formatPercent(size, validation.TotalAnnotationSizeLimitB), size, formatPercent(total, maxCRDCost), rule)
	}
	if err := table.Flush(); err != nil {
		t.Fatal(err)
	}
	t.Log(report.String())
	if file := os.Getenv("QUORATE_CRD_REPORT"); file != "" {
		if err := os.WriteFile(file, []byte(report.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestMeasureCost verifies the measurement with rules whose costs are known.
func TestMeasureCost(t *testing.T) {
	crd := readCRD(t, crdFiles(t)[0])
	for _, count := range []int{0, 3, 7, 11} {
		fields := map[string]apiextensionsv1.JSONSchemaProps{"small": newFieldWithCost(5000)}
		want := 5000
		for i := range count {
			fields[fmt.Sprint("large", i)] = newFieldWithCost(9_000_000 - i*1000)
			want += 9_000_000 - i*1000
		}
		crd.Spec.Versions[0] = apiextensionsv1.CustomResourceDefinitionVersion{
			Name: "v1alpha1", Storage: true,
			Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object", Properties: fields}},
		}
		total, costliest := measureCost(t, crd)
		if total != want || strings.Contains(costliest, "[large0]") != (count > 0) {
			t.Fatalf("%d large rules: got the cost %d, mostly of %q, want %d", count, total, costliest, want)
		}
		if count > 0 {
			if rest, _ := measureCost(t, withoutExpression(t, crd, costliest)); total-rest != 9_000_000 {
				t.Errorf("%d large rules: the costliest one costs %d, want 9000000", count, total-rest)
			}
		}
	}
}

func formatPercent(used, limit int) string {
	return fmt.Sprintf("%.1f%%", 100*float64(used)/float64(limit))
}

func readServerVersion(t *testing.T) string {
	t.Helper()
	var info version.Info
	if err := yaml.Unmarshal([]byte(mustKubectl(t, "", "get", "--raw", "/version")), &info); err != nil {
		t.Fatal(err)
	}
	return info.Major + "." + info.Minor
}

// measureAnnotations returns the size of the annotations with which `kubectl apply` sends a manifest. One of them holds all of it.
func measureAnnotations(t *testing.T, file string) (size int) {
	t.Helper()
	var object metav1.PartialObjectMetadata
	applied := mustKubectl(t, "", "create", "--save-config", "--dry-run=client", "--validate=false", "-o", "json", "-f", file)
	if err := yaml.Unmarshal([]byte(applied), &object); err != nil {
		t.Fatal(err)
	}
	for key, value := range object.Annotations {
		size += len(key) + len(value)
	}
	return size
}

// newFieldWithCost returns a list whose rule costs 1 for each item.
func newFieldWithCost(cost int) apiextensionsv1.JSONSchemaProps {
	item := &apiextensionsv1.JSONSchemaProps{Type: "boolean", XValidations: apiextensionsv1.ValidationRules{{Rule: "self"}}}
	return apiextensionsv1.JSONSchemaProps{Type: "array", MaxItems: new(int64(cost)), Items: &apiextensionsv1.JSONSchemaPropsOrArray{Schema: item}}
}

var costFactorPattern = regexp.MustCompile(`entire OpenAPIv3 schema exceeds budget by factor of (1\.\d{6})x`)

// measureCost returns the API server's estimate for all CEL expressions of a CRD, to the nearest 100, and the path of the costliest
// one, if the server names it. The server tells the cost only when it rejects a CRD, and precisely only up to 1.5 times the limit.
// So this adds a rule with a known cost, and subtracts that again.
func measureCost(t *testing.T, crd *apiextensionsv1.CustomResourceDefinition) (total int, costliest string) {
	t.Helper()
	var err error
	for _, padding := range []int{maxCRDCost * 101 / 100, maxCRDCost * 55 / 100, maxCRDCost * 10 / 100} {
		padded := crd.DeepCopy()
		padded.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["padding"] = newFieldWithCost(padding)
		err = server.client.Create(t.Context(), padded, client.DryRunAll)
		match := costFactorPattern.FindStringSubmatch(fmt.Sprint(err))
		status, isStatus := errors.AsType[*apierrors.StatusError](err)
		if match == nil || !isStatus {
			continue
		}
		causes := status.ErrStatus.Details.Causes // The costliest expression comes first.
		if i := slices.IndexFunc(causes, func(c metav1.StatusCause) bool {
			return strings.Contains(c.Message, "contributed to") && !strings.Contains(c.Field, "[padding]")
		}); i >= 0 {
			costliest = causes[i].Field
		}
		factor, _ := strconv.ParseFloat(match[1], 64) // The pattern admits only numbers.
		return int(math.Round(factor*maxCRDCost)) - padding, costliest
	}
	t.Fatalf("the API server does not tell the cost of %s. Its last answer: %v", crd.Name, err)
	return 0, ""
}

var (
	schemaStepPattern = regexp.MustCompile(`\.properties\[(\w+)\]|\.items|\.additionalProperties`)
	expressionPattern = regexp.MustCompile(`\.x-kubernetes-validations\[(\d+)\]\.(rule|messageExpression)$`)
)

// withoutExpression returns a copy of a CRD in which the expression at a path from measureCost is a constant, which costs nothing.
func withoutExpression(t *testing.T, crd *apiextensionsv1.CustomResourceDefinition, path string) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	crd = crd.DeepCopy()
	field := *crd.Spec.Versions[0].Schema.OpenAPIV3Schema
	for _, step := range schemaStepPattern.FindAllStringSubmatch(path, -1) {
		switch step[0] {
		case ".items":
			field = *field.Items.Schema
		case ".additionalProperties":
			field = *field.AdditionalProperties.Schema
		default:
			field = field.Properties[step[1]]
		}
	}
	match := expressionPattern.FindStringSubmatch(path)
	if match == nil {
		t.Fatalf("%s is not the path of an expression", path)
	}
	i, _ := strconv.Atoi(match[1]) // The pattern admits only numbers.
	if match[2] == "rule" {
		field.XValidations[i].Rule = "true"
	} else {
		field.XValidations[i].MessageExpression = ""
	}
	return crd
}
