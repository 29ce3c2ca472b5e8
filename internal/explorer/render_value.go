package explorer

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// describeValue is like renderValue, but ReadOnlyReason also covers read-only targets, protected keys and masked values.
func (c *call) describeValue(kv keyspace.KeyValue, visibility kubevalue.SecretVisibility) Value {
	v := renderValue(kv, visibility)
	v.Protected = c.isProtected(kv.Key, kv.Value)

	switch {
	case c.resolved.ReadOnly != "":
		v.ReadOnlyReason = c.resolved.ReadOnly
	case v.Protected:
		v.ReadOnlyReason, v.EditCommand = managedKeyReason, kubectlEditCommand(v)
	case v.Masked:
		v.ReadOnlyReason, v.RevealToEdit = "Secret data in this value is masked. Reveal it to edit the value.", true
	}
	return v
}

// renderValue converts kv to its readable form. It sets ReadOnlyReason only if the value itself prevents an edit.
func renderValue(kv keyspace.KeyValue, visibility kubevalue.SecretVisibility) Value {
	stored := []byte(kv.Value)
	v := Value{Key: encodeBase64(kv.Key), Created: kv.Created, Modified: kv.Modified, Writes: kv.Version, Lease: formatLeaseID(kv.Lease), Size: len(stored)}
	if len(stored) > maxDisplayBytes {
		v.setType(kubevalue.TypeOf(stored), kubevalue.HasSecrets(stored), visibility)
		v.Note = fmt.Sprintf("The value is %.1f MiB. Values larger than 1 MiB are not shown. Download it.", float64(len(stored))/(1<<20))
		v.ReadOnlyReason = "It is larger than 1 MiB, so it cannot be edited here."
		return v
	}

	decoded := kubevalue.Read(stored, visibility)
	decoded.ReadOnly = bounds.SanitizeText(decoded.ReadOnly) // a decoder's error may quote the value
	v.setType(decoded, decoded.HasSecrets, visibility)
	if !v.Masked {
		v.Bytes = encodeBase64(kv.Value)
	}

	// An application's JSON may have a kind too. It is decoded only to show the parts that are not masked.
	managed := decoded.Kind != "" && isManaged(kv.Key, kv.Value)
	isObject := managed || decoded.Kind != "" && v.Masked
	if isObject || decoded.Format.IsOnlyKubernetes() || decoded.Format == kubevalue.CBOR {
		v.setDecodedText(decoded, managed)
		return v
	}

	v.APIVersion, v.Kind = "", ""
	if isRegistryKey(kv.Key) {
		v.Note = decoded.ReadOnly
	}
	if !v.Masked {
		v.setStoredText(kv.Value)
	}
	return v
}

// setDecodedText shows a value in a format of Kubernetes. Only a key that Kubernetes manages is encoded again.
func (v *Value) setDecodedText(decoded kubevalue.Value, managed bool) {
	switch {
	case decoded.YAML != "":
		v.Text, v.Note = decoded.YAML, decoded.Incomplete
	case decoded.Fields != "":
		v.Text, v.Note, v.RawFields = decoded.Fields, decoded.ReadOnly, true
	default:
		v.Note = decoded.ReadOnly
	}

	v.ReadOnlyReason = decoded.ReadOnly
	if v.ReadOnlyReason == "" && !managed {
		v.ReadOnlyReason = "It cannot be edited here: Kubernetes does not manage this key, and an edit would encode the whole object again."
	}
}

// setStoredText shows the stored bytes as they are, if they are text.
func (v *Value) setStoredText(stored string) {
	for offset, r := range stored {
		isInvalid := r == utf8.RuneError && !strings.HasPrefix(stored[offset:], string(utf8.RuneError))
		if isInvalid || r == 0 {
			problem := "is not UTF-8 text"
			if r == 0 {
				problem = "is a NUL character, which marks binary data"
			}

			v.Format = string(kubevalue.Binary)
			v.ReadOnlyReason = fmt.Sprintf("It cannot be edited here: the byte 0x%02x at offset %d %s. "+
				"Download the value, change the file, and store it with etcdctl put.", stored[offset], offset, problem)
			return
		}
	}
	v.Text = stored
}

func (v *Value) setType(decoded kubevalue.Value, hasSecrets bool, visibility kubevalue.SecretVisibility) {
	v.Format, v.APIVersion, v.Kind = strings.ToLower(string(decoded.Format)), bounds.SanitizeText(decoded.APIVersion), bounds.SanitizeText(decoded.Kind)
	v.Masked, v.Revealed = hasSecrets && visibility == kubevalue.Masked, hasSecrets && visibility == kubevalue.Revealed
}

func formatLeaseID(id int64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatInt(id, 16)
}
