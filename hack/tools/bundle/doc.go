// Command bundle writes the bundle with which the Operator Lifecycle Manager (OLM) installs Quorate. It uses only
// existing files: the manifests in dist/install.yaml, the chart's metadata, and the examples in config/samples. It
// fails if OLM's validation library reports an error or a warning.
package main
