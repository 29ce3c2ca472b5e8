package storeserver

import "os"

// MetadataOverrides returns the variables that keep the SDKs from asking the machine's metadata server for a cloud identity.
// The Kubernetes of hack/cluster gives the same to every pod.
func MetadataOverrides() map[string]string {
	const closedPort = "127.0.0.1:1"
	return map[string]string{
		"GCE_METADATA_HOST": closedPort, "AWS_EC2_METADATA_DISABLED": "true", "AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential",
	}
}

// HideMetadataServers sets MetadataOverrides for this process and its children. A test may then point one of them at a server on loopback.
func HideMetadataServers() {
	for name, value := range MetadataOverrides() {
		_ = os.Setenv(name, value) // The names are valid.
	}
}
