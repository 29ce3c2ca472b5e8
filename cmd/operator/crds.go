package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/mod/semver"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/config/crd"
	"github.com/quorate/quorate/internal/lib/version"
)

// crdPollInterval is how often the operator checks whether a newer release has replaced the CRDs.
const crdPollInterval = time.Minute

// installCRDs applies the CRDs of this release. It never replaces newer CRDs, because their additional fields would be
// pruned from all objects.
func installCRDs(ctx context.Context) error {
	c, err := newCommandClient(ctx)
	if err != nil {
		return err
	}
	definitions, err := crd.Definitions(version.Version)
	if err != nil {
		return err
	}
	for _, d := range definitions {
		if err := c.Apply(ctx, client.ApplyConfigurationFromUnstructured(d), client.FieldOwner("quorate-definitions"), client.ForceOwnership); err != nil {
			return fmt.Errorf("apply CustomResourceDefinition %s: %w", d.GetName(), err)
		}
		fmt.Println("applied", d.GetName(), version.Version)
	}
	return nil
}

// newCommandClient creates the client for a subcommand. It returns an error if the CRDs are from a newer release.
func newCommandClient(ctx context.Context) (client.Client, error) {
	config, err := ctrl.GetConfig()
	if err != nil {
		return nil, fmt.Errorf("find the API server: %w", err)
	}
	c, err := client.New(config, client.Options{})
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	return c, checkCRDRelease(ctx, c)
}

// checkCRDRelease returns errCRDsTooNew if a CRD is from a newer release, because this operator would drop unknown
// fields. It skips CRDs that are missing or that the operator may not read.
func checkCRDRelease(ctx context.Context, c client.Reader) error {
	definitions, err := crd.Definitions(version.Version)
	if err != nil {
		return err
	}
	for _, d := range definitions {
		installed := &unstructured.Unstructured{}
		installed.SetGroupVersionKind(d.GroupVersionKind())
		switch err := c.Get(ctx, client.ObjectKeyFromObject(d), installed); {
		case apierrors.IsForbidden(err), apierrors.IsNotFound(err):
			continue
		case err != nil:
			return fmt.Errorf("read CustomResourceDefinition %s: %w", d.GetName(), err)
		}
		if release := installed.GetAnnotations()[crd.AnnotationRelease]; isNewerRelease(release, version.Version) {
			return fmt.Errorf("CustomResourceDefinition %s is from Quorate %s, and this is %s, which would drop fields that it does not know: %w",
				d.GetName(), release, version.Version, errCRDsTooNew)
		}
	}
	return nil
}

// errCRDsTooNew reports that the CRDs are from a newer release. Its text forms the end of the error message.
var errCRDsTooNew = errors.New("upgrade this operator")

// isNewerRelease reports whether release may have fields that current does not know. Patch releases add no fields, and
// no release counts as newer than a development build.
func isNewerRelease(release, current string) bool {
	return semver.Prerelease(current) != "-dev" && semver.Compare(semver.MajorMinor(release), semver.MajorMinor(current)) > 0
}

// watchCRDRelease returns a runnable that stops the operator when CRDs of a newer release are installed.
func watchCRDRelease(c client.Reader) func(context.Context) error {
	return func(ctx context.Context) error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(crdPollInterval):
			}
			if err := checkCRDRelease(ctx, c); errors.Is(err, errCRDsTooNew) {
				return err
			}
		}
	}
}
