package storeserver

import "os"

// HideMetadataServers sets the variables that keep the SDKs of this process, and of its children, from asking the machine's metadata
// server for a cloud identity. A test may then point one of them at a server on loopback.
func HideMetadataServers() {
	const closedPort = "127.0.0.1:1"
	for name, value := range map[string]string{
		"GCE_METADATA_HOST": closedPort, "AWS_EC2_METADATA_DISABLED": "true", "AZURE_TOKEN_CREDENTIALS": "EnvironmentCredential",
	} {
		_ = os.Setenv(name, value) // The names are valid.
	}
}
