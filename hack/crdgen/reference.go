package main

import "path/filepath"

// generateReference writes the API reference to page. Its templates are in hack/crdgen/reference.
func generateReference(apiDir, page string) error {
	templateDir, err := filepath.Abs("hack/crdgen/reference")
	if err != nil {
		return err
	}
	if page, err = filepath.Abs(page); err != nil {
		return err
	}
	return runTool(apiDir, "crd-ref-docs", "--log-level=ERROR", "--renderer=markdown", "--source-path=v1alpha1",
		"--config="+filepath.Join(templateDir, "config.yaml"), "--templates-dir="+templateDir, "--output-path="+page)
}
