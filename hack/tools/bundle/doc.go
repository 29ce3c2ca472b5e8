// Command bundle writes the bundle by which the Operator Lifecycle Manager (OLM) installs Quorate. It takes everything from what
// there is already: the manifests from dist/install.yaml, the words from the chart, the examples from config/samples. What
// OLM's own library finds wrong with a bundle is an error.
package main
