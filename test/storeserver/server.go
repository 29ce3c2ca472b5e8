package storeserver

// Port is the port on which the server listens in a pod.
const Port = 7070

// The server reads its only user's credentials from these environment variables, because arguments are visible to all
// processes.
const (
	AccessKeyVariable = "ROOT_ACCESS_KEY_ID"
	SecretKeyVariable = "ROOT_SECRET_ACCESS_KEY"
)

// HealthPath returns 200 while the server is running, and needs no credentials.
const HealthPath = "/healthz"

// Options configures a server.
type Options struct {
	// Listen is "ADDRESS:PORT" or ":PORT".
	Listen string
	// Dir stores the buckets. Its file system must support extended attributes, which hold the ETags and checksums.
	Dir string
	// CertFile and KeyFile are PEM files that the server reads once at startup. It serves only TLS.
	CertFile, KeyFile string
	// ReadOnly makes the server reject every write with 403 AccessDenied.
	ReadOnly bool
}

// Args returns the command-line arguments for versitygw.
func (o Options) Args() []string {
	args := []string{"--port=" + o.Listen, "--cert=" + o.CertFile, "--key=" + o.KeyFile, "--health=" + HealthPath, "--keep-alive"}
	if o.ReadOnly {
		args = append(args, "--readonly")
	}
	return append(args, "posix", o.Dir)
}
