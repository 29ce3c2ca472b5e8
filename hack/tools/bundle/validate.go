package main

import (
	"errors"

	"github.com/operator-framework/api/pkg/manifests"
	"github.com/operator-framework/api/pkg/validation"
)

// validators are those of OLM's library, with what operatorhub.io asks for. One is left out: it pulls the images, and a release
// pushes them later.
var validators = validation.DefaultBundleValidators.WithValidators(
	validation.OperatorHubV2Validator, validation.StandardCategoriesValidator, validation.StandardCapabilitiesValidator,
	validation.ObjectValidator, validation.AlphaDeprecatedAPIsValidator, validation.GoodPracticesValidator,
)

// validate takes warnings for errors.
func validate(folder string) error {
	b, err := manifests.GetBundleFromDir(folder)
	if err != nil {
		return err
	}
	var wrong []error
	for _, result := range validators.Validate(b.ObjectsToValidate()...) {
		for _, problem := range append(result.Errors, result.Warnings...) {
			wrong = append(wrong, problem)
		}
	}
	return errors.Join(wrong...)
}
