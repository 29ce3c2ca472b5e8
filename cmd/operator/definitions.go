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

// definitionsInterval is how often the operator looks whether a newer release has replaced the definitions.
const definitionsInterval = time.Minute

// installDefinitions applies the CustomResourceDefinitions, but never older ones in place of newer ones:
// what the older ones lack would vanish from all objects.
func installDefinitions(ctx context.Context) error {
	c, err := connect(ctx)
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

// connect makes the client of a command, unless the definitions are of a newer release.
func connect(ctx context.Context) (client.Client, error) {
	config, err := ctrl.GetConfig()
	if err != nil {
		return nil, fmt.Errorf("find the API server: %w", err)
	}
	c, err := client.New(config, client.Options{})
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	return c, checkDefinitions(ctx, c)
}

// checkDefinitions refuses to act on definitions of a newer release: this operator would drop the fields
// that it does not know. One without the right to read them cannot tell.
func checkDefinitions(ctx context.Context, c client.Reader) error {
	definitions, err := crd.Definitions(version.Version)
	if err != nil {
		return err
	}
	for _, d := range definitions {
		live := &unstructured.Unstructured{}
		live.SetGroupVersionKind(d.GroupVersionKind())
		switch err := c.Get(ctx, client.ObjectKeyFromObject(d), live); {
		case apierrors.IsForbidden(err), apierrors.IsNotFound(err):
			continue
		case err != nil:
			return fmt.Errorf("read CustomResourceDefinition %s: %w", d.GetName(), err)
		}
		if release := live.GetAnnotations()[crd.AnnotationRelease]; newer(release, version.Version) {
			return fmt.Errorf("CustomResourceDefinition %s is from Quorate %s, and this is %s, which would drop fields that it does not know: %w", d.GetName(), release, version.Version, errTooNew)
		}
	}
	return nil
}

// errTooNew ends the message that definitions are from a newer release.
var errTooNew = errors.New("upgrade this operator")

// newer reports whether a release may have fields that another one does not know. Patch releases add none,
// and a build for development has no release.
func newer(release, than string) bool {
	return semver.Prerelease(than) != "-dev" && semver.Compare(semver.MajorMinor(release), semver.MajorMinor(than)) > 0
}

// watchDefinitions ends the operator once newer definitions have come.
func watchDefinitions(c client.Reader) func(context.Context) error {
	return func(ctx context.Context) error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(definitionsInterval):
			}
			if err := checkDefinitions(ctx, c); errors.Is(err, errTooNew) {
				return err
			}
		}
	}
}
