package main

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"

	"github.com/blang/semver/v4"
	"github.com/operator-framework/api/pkg/lib/version"
	operators "github.com/operator-framework/api/pkg/operators/v1alpha1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// buildClusterServiceVersion describes the release to OLM. It also returns the roles whose rules it has inlined, as
// KIND/NAME.
func (b *bundle) buildClusterServiceVersion() (*operators.ClusterServiceVersion, []string, error) {
	deployment := &appsv1.Deployment{}
	if err := b.getFirstOfKind("Deployment", deployment); err != nil {
		return nil, nil, err
	}
	container := &deployment.Spec.Template.Spec.Containers[0]
	tag := container.Image[strings.LastIndex(container.Image, ":")+1:] // the registry may have a port
	release, err := semver.Parse(strings.TrimPrefix(tag, "v"))
	if err != nil {
		return nil, nil, fmt.Errorf("image %s of the operator: %w", container.Image, err)
	}
	b.pinImageDigests(container)
	strategy, inlinedRoles, err := b.buildInstallStrategy(deployment)
	if err != nil {
		return nil, nil, err
	}
	ownedCRDs, err := b.describeCRDs()
	if err != nil {
		return nil, nil, err
	}
	return &operators.ClusterServiceVersion{
		TypeMeta: metav1.TypeMeta{APIVersion: operators.ClusterServiceVersionAPIVersion, Kind: operators.ClusterServiceVersionKind},
		Name:     packageName + ".v" + release.String(), Annotations: map[string]string{
			"alm-examples":   b.examples,
			"capabilities":   b.chart.Annotations["artifacthub.io/operatorCapabilities"],
			"categories":     "Database",
			"containerImage": container.Image,
			"description":    b.chart.Description,
			"repository":     b.chart.Home,
			"support":        b.chart.Maintainers[0].Name,
			"olm.skipRange":  formatSkipRange(release),
			"operatorframework.io/suggested-namespace": deployment.Namespace,
		}, Labels: map[string]string{
			"operatorframework.io/os.linux": "supported", "operatorframework.io/arch.amd64": "supported", "operatorframework.io/arch.arm64": "supported",
		},
		Spec: operators.ClusterServiceVersionSpec{
			DisplayName: "Quorate", Description: b.chart.Description + "\n\nIts documentation is at " + b.chart.Home + ".",
			Version: version.OperatorVersion{Version: release}, Maturity: "alpha",
			MinKubeVersion: regexp.MustCompile(`[0-9.]+`).FindString(b.chart.KubeVersion),
			Keywords:       b.chart.Keywords,
			Provider:       operators.AppLink{Name: b.chart.Maintainers[0].Name, URL: b.chart.Home},
			Maintainers:    []operators.Maintainer{{Name: b.chart.Maintainers[0].Name, Email: b.chart.Maintainers[0].Email}},
			Links:          []operators.AppLink{{Name: "Quorate", URL: b.chart.Home}},
			Icon:           []operators.Icon{{Data: base64.StdEncoding.EncodeToString(b.icon), MediaType: "image/svg+xml"}},
			InstallModes: []operators.InstallMode{
				{Type: operators.InstallModeTypeOwnNamespace}, {Type: operators.InstallModeTypeSingleNamespace},
				{Type: operators.InstallModeTypeMultiNamespace}, {Type: operators.InstallModeTypeAllNamespaces, Supported: true},
			},
			InstallStrategy:           strategy,
			CustomResourceDefinitions: operators.CustomResourceDefinitions{Owned: ownedCRDs},
			RelatedImages:             b.images,
		},
	}, inlinedRoles, nil
}

// formatSkipRange returns the versions from which OLM may upgrade directly: the earlier ones of this minor release, and
// those of the one before, as docs/upgrade-operator.md permits. The suffix -0 includes release candidates.
func formatSkipRange(release semver.Version) string {
	return fmt.Sprintf(">=%d.%d.0-0 <%s", release.Major, max(release.Minor, 1)-1, release)
}

// pinImageDigests references all images by their digests in readRelatedImages, because a mirror that was filled from that
// list has no tags.
func (b *bundle) pinImageDigests(operator *corev1.Container) {
	for _, image := range b.images {
		_, digest, _ := strings.Cut(image.Image, "@")
		switch component, tag, _ := strings.Cut(image.Name, "-"); component {
		case "operator":
			operator.Image += "@" + digest
		case "backup":
			for i, arg := range operator.Args {
				if strings.HasPrefix(arg, "--backup-image=") {
					operator.Args[i] += "@" + digest
				}
			}
		case "member":
			_, etcdVersion, _ := strings.Cut(tag, "-etcd")
			operator.Args = append(operator.Args, "--member-digest="+etcdVersion+"="+digest)
		}
	}
}

// buildInstallStrategy returns a strategy with the Deployment and the rules of all roles that are bound to its
// ServiceAccount. It also returns those roles, as KIND/NAME.
func (b *bundle) buildInstallStrategy(deployment *appsv1.Deployment) (operators.NamedInstallStrategy, []string, error) {
	serviceAccount, inlinedRoles := deployment.Spec.Template.Spec.ServiceAccountName, []string{}
	details := operators.StrategyDetailsDeployment{DeploymentSpecs: []operators.StrategyDeploymentSpec{
		{Name: deployment.Name, Spec: deployment.Spec, Label: deployment.Labels},
	}}
	for _, o := range b.objects {
		if o.GetKind() != "ClusterRoleBinding" && o.GetKind() != "RoleBinding" {
			continue
		}
		binding, role := &rbacv1.ClusterRoleBinding{}, &rbacv1.ClusterRole{} // a RoleBinding has the same fields
		if err := fromUnstructured(o, binding); err != nil {
			return operators.NamedInstallStrategy{}, nil, err
		}
		if len(binding.Subjects) != 1 || binding.Subjects[0].Name != serviceAccount {
			return operators.NamedInstallStrategy{}, nil, fmt.Errorf("%s %s is not for ServiceAccount %s alone, and OLM can bind no other",
				o.GetKind(), o.GetName(), serviceAccount)
		}
		if err := b.getObject(binding.RoleRef.Kind, binding.RoleRef.Name, role); err != nil {
			return operators.NamedInstallStrategy{}, nil, err
		}
		permissions := &details.ClusterPermissions
		if o.GetKind() == "RoleBinding" {
			permissions = &details.Permissions
		}
		*permissions = append(*permissions, operators.StrategyDeploymentPermissions{ServiceAccountName: serviceAccount, Rules: role.Rules})
		inlinedRoles = append(inlinedRoles, binding.RoleRef.Kind+"/"+binding.RoleRef.Name)
	}
	return operators.NamedInstallStrategy{StrategyName: operators.InstallStrategyNameDeployment, StrategySpec: details}, inlinedRoles, nil
}

// describeCRDs returns an entry for each version of each CRD, with the description from its schema.
func (b *bundle) describeCRDs() ([]operators.CRDDescription, error) {
	var descriptions []operators.CRDDescription
	for _, o := range b.objects {
		if o.GetKind() != "CustomResourceDefinition" {
			continue
		}
		crd := &apiextensions.CustomResourceDefinition{}
		if err := fromUnstructured(o, crd); err != nil {
			return nil, err
		}
		for _, v := range crd.Spec.Versions {
			descriptions = append(descriptions, operators.CRDDescription{
				Name: crd.Name, Version: v.Name, Kind: crd.Spec.Names.Kind, DisplayName: crd.Spec.Names.Kind,
				Description: strings.ReplaceAll(v.Schema.OpenAPIV3Schema.Description, "\n", " "),
			})
		}
	}
	return descriptions, nil
}

func (b *bundle) getFirstOfKind(kind string, out any) error { return b.getObject(kind, "", out) }

// getObject decodes the object with the given kind and name into out. An empty name matches any object of the kind.
func (b *bundle) getObject(kind, name string, out any) error {
	for _, o := range b.objects {
		if o.GetKind() == kind && (name == "" || o.GetName() == name) {
			return fromUnstructured(o, out)
		}
	}
	return fmt.Errorf("the manifests have no %s %s", kind, name)
}

func fromUnstructured(o *unstructured.Unstructured, out any) error {
	return runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, out)
}
