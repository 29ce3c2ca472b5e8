package main

import (
	"errors"

	"github.com/operator-framework/api/pkg/manifests"
	"github.com/operator-framework/api/pkg/validation"
)

// validators are OLM's default validators plus those that operatorhub.io requires. The one that pulls the images is
// omitted, because a release pushes them only later.
var validators = validation.DefaultBundleValidators.WithValidators(
	validation.OperatorHubV2Validator, validation.StandardCategoriesValidator, validation.StandardCapabilitiesValidator,
	validation.ObjectValidator, validation.AlphaDeprecatedAPIsValidator, validation.GoodPracticesValidator,
)

// validateBundle validates the bundle in dir, and treats warnings as errors.
func validateBundle(dir string) error {
	b, err := manifests.GetBundleFromDir(dir)
	if err != nil {
		return err
	}
	var errs []error
	for _, result := range validators.Validate(b.ObjectsToValidate()...) {
		for _, problem := range append(result.Errors, result.Warnings...) {
			errs = append(errs, problem)
		}
	}
	return errors.Join(errs...)
}
