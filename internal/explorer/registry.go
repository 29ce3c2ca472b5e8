package explorer

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// isRegistryKey reports whether key is under a default prefix of Kubernetes API servers.
func isRegistryKey(key string) bool {
	_, found := kubevalue.CutRegistryPrefix(key)
	return found
}

// isProtected reports whether key is read-only because Kubernetes manages it. A hosted API server has a prefix of
// its own, so the values before and after a write count too. The caller must hold the decode slot.
func (s *Server) isProtected(key string, values ...string) bool {
	return !s.AllowRegistryWrites && isManaged(key, values...)
}

func isManaged(key string, values ...string) bool {
	return isRegistryKey(key) || slices.ContainsFunc(values, func(value string) bool { return kubevalue.IsStoredObject(key, []byte(value)) })
}

// protectionCheck reports whether a key with one of these values must not be written.
type protectionCheck func(key string, values ...string) (bool, error)

// checkProtected calls isProtected while it holds the decode slot.
func (c *call) checkProtected(key string, values ...string) (protected bool, err error) {
	err = c.limits.withDecodeSlot(c.r.Context(), c.resolved.ID, func() { protected = c.isProtected(key, values...) })
	return protected, err
}

// hostedPrefixes holds the kubevalue.MarkerKeys that an API server has written. No key may be created under their
// prefixes, whatever its value: one value that the API server cannot decode fails every list of that resource.
type hostedPrefixes map[string]bool

func (h hostedPrefixes) contains(key string) bool {
	return slices.ContainsFunc(kubevalue.MarkerKeys(key), func(marker string) bool { return h[marker] })
}

// findHostedPrefixes looks for the prefixes of API servers above keys. A call must hold a read slot.
func findHostedPrefixes(ctx context.Context, etcd *keyspace.Client, isProtected protectionCheck, keys ...string) (hostedPrefixes, error) {
	var markers []string
	for _, key := range keys {
		markers = append(markers, kubevalue.MarkerKeys(key)...)
	}
	slices.Sort(markers)
	found := hostedPrefixes{}
	for batch := range slices.Chunk(slices.Compact(markers), len(keys)) { // no more operations than the write has, for --max-txn-ops
		if err := found.readMarkers(ctx, etcd, isProtected, batch); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// readMarkers skips the markers that the etcd user may not read.
func (h hostedPrefixes) readMarkers(ctx context.Context, etcd *keyspace.Client, isProtected protectionCheck, markers []string) error {
	err := etcd.GetEach(ctx, markers, func(kv keyspace.KeyValue) (err error) {
		h[kv.Key], err = isProtected(kv.Key, kv.Value)
		return err
	})
	if err == nil || classifyError(err).Code != CodeDenied {
		return err
	}
	if half := len(markers) / 2; half > 0 {
		return cmp.Or(h.readMarkers(ctx, etcd, isProtected, markers[:half]), h.readMarkers(ctx, etcd, isProtected, markers[half:]))
	}
	return nil
}

// checkCreation returns an error if Kubernetes would manage a new key.
func (c *call) checkCreation(key, value string) error {
	if err := c.readSlots.Acquire(c.r.Context(), 1); err != nil {
		return err
	}
	defer c.readSlots.Release(1)
	hosted, err := findHostedPrefixes(c.r.Context(), c.Client, c.checkProtected, key)
	if err != nil {
		return err
	}
	protected, err := c.checkProtected(key, value)
	if protected || hosted.contains(key) {
		return Errorf(CodeRejected, "Kubernetes manages the keys under this prefix, or values of this kind. Use kubectl apply.")
	}
	return err
}

const managedKeyReason = "Kubernetes manages this key. A change here would bypass its admission and validation. Use kubectl."

// shellSafeName matches names that need no shell quoting and fit the length limit of Kubernetes names.
var shellSafeName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.:_-]{0,252}$`)

// kubectlEditCommand returns the command that edits v. It returns "" if v is not a Kubernetes object, or if a name is
// not safe in a shell.
func kubectlEditCommand(v Value) string {
	_, rest, found := strings.Cut("\n"+v.Text, "\nmetadata:\n")
	if !found || v.Kind == "" {
		return ""
	}
	// Parse only the metadata, because the complete YAML can be a megabyte long.
	var metadata strings.Builder
	for line := range strings.Lines(rest) {
		if !strings.HasPrefix(line, " ") && !strings.HasPrefix(line, "-") {
			break
		}
		metadata.WriteString(line)
	}
	var objectMeta metav1.ObjectMeta
	if yaml.Unmarshal([]byte(metadata.String()), &objectMeta) != nil {
		return ""
	}
	kind := v.Kind
	if group, version, found := strings.Cut(v.APIVersion, "/"); found {
		kind += "." + version + "." + group
	}
	if !shellSafeName.MatchString(kind) || !shellSafeName.MatchString(objectMeta.Name) {
		return ""
	}
	command := "kubectl edit " + strings.ToLower(kind) + " " + objectMeta.Name
	if objectMeta.Namespace != "" {
		if !shellSafeName.MatchString(objectMeta.Namespace) {
			return ""
		}
		command += " -n " + objectMeta.Namespace
	}
	return command
}
