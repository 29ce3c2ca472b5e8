package observe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// StoreSecrets summarizes the Secrets of a store. It holds nothing secret.
type StoreSecrets struct {
	// Version changes whenever the data of a Secret does. Destination changes only if new backups go to another server, or
	// get other keys, and not when credentials are renewed.
	Version, Destination string
	// Source changes only if backups are read from another server, or with other keys.
	Source string
	// PublicKey is the public half of the signing key as PEM, or empty.
	PublicKey string
	// HasCredentials is true if a Job needs neither a cloud identity nor a volume.
	HasCredentials bool
	// Identity changes with the ServiceAccount whose cloud identity a Job uses. It is empty if the Job uses none.
	Identity string
	// VolumeUID is that of the PVC of a volume store. Only CheckStoreInputs sets it.
	VolumeUID types.UID
}

// KeyNeeds says what a Job does with the keys of a store. The zero value needs only credentials. With MayDecrypt,
// the Job finds out whether there is a backup to decrypt.
type KeyNeeds struct{ Write, Decrypt, MayDecrypt, Verify bool }

// HasOfflineIdentities reports whether the keys that decrypt a store's backups are kept outside of Kubernetes.
func HasOfflineIdentities(store v1alpha1.EtcdBackupStoreSpec) bool {
	return store.Encryption != nil && store.Encryption.OfflineIdentities
}

var (
	// protectionKeys are allowed in every Secret of a store, so that one Secret can serve all purposes.
	protectionKeys = []string{backupformat.KeyRecipients, backupformat.KeyIdentities, backupformat.KeyPrivateKey, backupformat.KeyPublicKeys}
	connectionKeys = []string{"endpoint", "ca.crt", "https-proxy", "http-proxy", "no-proxy"}
	// providerKeys has the keys for each scheme of a URL. With credentials, one key of each required group must be present.
	providerKeys = map[string]struct {
		required [][]string
		optional []string
	}{
		"s3":     {[][]string{{"access-key-id"}, {"secret-access-key"}}, []string{"session-token", "server-side-encryption", "kms-key-id", backupformat.KeyRegion}},
		"gs":     {[][]string{{"service-account.json"}}, nil},
		"azblob": {[][]string{{"account-name"}, {"account-key", "sas-token"}}, nil},
	}
)

// requiredKeys returns, by the name of each Secret that the Job needs, the groups of keys of which one must be present.
func (n KeyNeeds) requiredKeys(store v1alpha1.EtcdBackupStoreSpec) map[string][][]string {
	groups := map[string][][]string{}
	require := func(isNeeded bool, secret string, anyOf ...string) {
		if isNeeded {
			groups[secret] = append(groups[secret], anyOf)
		}
	}
	if store.SecretName != "" {
		groups[store.SecretName] = nil
	}
	if e := store.Encryption; e != nil {
		require(n.Write, e.SecretName, backupformat.KeyRecipients)
		require(n.Decrypt, e.SecretName, backupformat.KeyIdentities)
		require(n.MayDecrypt, e.SecretName, backupformat.KeyIdentities, backupformat.KeyRecipients)
	}
	if s := store.Signing; s != nil {
		require(n.Write, s.SecretName, backupformat.KeyPrivateKey)
		require(n.Verify && len(store.TrustedPublicKeys) == 0, s.SecretName, backupformat.KeyPublicKeys, backupformat.KeyPrivateKey)
	}
	return groups
}

// checkStoreSecrets returns a summary of the Secrets that a Job needs, or the problem of the first one that is missing or invalid.
// Nothing else reads them, so that all conclusions come from the same data, with its aliases resolved.
func (o *Observer) checkStoreSecrets(ctx context.Context, object *v1alpha1.EtcdBackupStore, needs KeyNeeds) (StoreSecrets, *state.Problem, error) {
	store := object.Spec
	required, secrets := needs.requiredKeys(store), map[string]corev1.Secret{}
	for _, name := range slices.Sorted(maps.Keys(required)) {
		key := types.NamespacedName{Namespace: object.Namespace, Name: name}
		if err := o.Secrets.RevalidateOldest(ctx, []types.NamespacedName{key}); err != nil {
			return StoreSecrets{}, nil, err
		}
		secret, err := o.Secrets.Get(ctx, key)
		if err != nil {
			return StoreSecrets{}, nil, err
		}
		if secret == nil {
			return StoreSecrets{}, describeMissingStoreSecret(name, object.Name, store, required[name]), nil
		}
		data, err := backupformat.ResolveAliases(usertext.DecodeSecret(secret.Data))
		secret = &corev1.Secret{ObjectMeta: secret.ObjectMeta, Data: data}
		problem := checkSecretKeys(secret, store, required[name])
		if err != nil {
			problem = newStoreProblem(reason.SecretInvalid, fmt.Sprintf("Secret %q is invalid: %v", name, err), advice.RemoveStoreSecretKey.With("secret", name))
		}
		if problem == nil && needs.Write && needs.Decrypt && store.Encryption != nil && store.Encryption.SecretName == name {
			problem = checkKeyPair(secret)
		}
		if problem != nil {
			o.Secrets.Forget(key)
			return StoreSecrets{}, problem, nil
		}
		secrets[name] = *secret
	}
	return summarizeSecrets(store, secrets), nil, nil
}

func describeMissingStoreSecret(name, storeName string, store v1alpha1.EtcdBackupStoreSpec, required [][]string) *state.Problem {
	if scheme, _, _ := strings.Cut(store.URL, "://"); name == store.SecretName {
		required = slices.Concat(providerKeys[scheme].required, required, [][]string{{"endpoint"}})
	}
	var keys []string
	for _, anyOf := range required {
		keys = append(keys, anyOf[0])
	}
	values := []any{"store", storeName}
	for placeholder, named := range map[string]string{
		"secret": store.SecretName, "encryptionSecret": ptr.Deref(store.Encryption, v1alpha1.BackupEncryption{}).SecretName,
		"signingSecret": ptr.Deref(store.Signing, v1alpha1.BackupSigning{}).SecretName,
	} {
		if named != name { // The patch leaves this field out.
			values = append(values, placeholder, "")
		}
	}
	return newStoreProblem(reason.SecretInvalid, fmt.Sprintf("There is no Secret %q in this namespace", name),
		append(adviseOnMissingSecret(name, store, keys), advice.CorrectSecretName.With(values...))...)
}

func summarizeSecrets(store v1alpha1.EtcdBackupStoreSpec, secrets map[string]corev1.Secret) (s StoreSecrets) {
	credentials := secrets[store.SecretName].Data
	signingKeys := secrets[ptr.Deref(store.Signing, v1alpha1.BackupSigning{}).SecretName].Data
	signing := signingKeys[backupformat.KeyPrivateKey]
	if key, err := backupformat.ParsePrivateKey(signing[:min(len(signing), maxValidatedKeyBytes)]); err == nil {
		s.PublicKey = string(backupformat.EncodePublicKey(key))
	}
	salted := map[string]any{} // The hash is published. The UID keeps its readers from testing guesses of a password.
	for name, secret := range secrets {
		salted[name] = []any{secret.UID, secret.Data}
	}
	encryption := secrets[ptr.Deref(store.Encryption, v1alpha1.BackupEncryption{}).SecretName].Data
	recipients := encryption[backupformat.KeyRecipients]
	s.Version, s.Destination = resource.Scope(salted), resource.Scope(credentials["endpoint"], credentials["account-name"], recipients, s.PublicKey)
	s.Source = resource.Scope(s.Destination, encryption[backupformat.KeyIdentities], signingKeys[backupformat.KeyPublicKeys])
	s.HasCredentials = store.SecretName != "" && !hasOnlyLocation(credentials)
	return s
}

// checkSecretKeys returns a problem if a Secret has an unknown key, or lacks a required one. A misspelled endpoint would
// otherwise send the credentials to the cloud provider.
func checkSecretKeys(secret *corev1.Secret, store v1alpha1.EtcdBackupStoreSpec, required [][]string) *state.Problem {
	scheme, _, _ := strings.Cut(store.URL, "://")
	provider := providerKeys[scheme]
	accessKeys := slices.Concat(slices.Concat(provider.required...), provider.optional, connectionKeys)
	expected := protectionKeys
	if secret.Name == store.SecretName {
		if expected = accessKeys; !hasOnlyLocation(secret.Data) {
			required = slices.Concat(required, provider.required)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		if !slices.Contains(accessKeys, cmp.Or(backupformat.KeyAliases[key], key)) && !slices.Contains(protectionKeys, key) {
			return newStoreProblem(reason.SecretInvalid,
				fmt.Sprintf("Secret %q has the unknown key %s. The known keys are %s", secret.Name, key, strings.Join(expected, ", ")),
				advice.RenameStoreSecretKey.With("secret", secret.Name, "key", key, "newName", findIntendedKey(key, expected, secret.Data)),
				advice.RemoveStoreSecretKey.With("secret", secret.Name, "key", key))
		}
	}
	for _, anyOf := range required {
		if problem := checkSecretKey(secret, anyOf); problem != nil {
			return problem
		}
	}
	return nil
}

// maxValidatedKeyBytes bounds the CPU time that a tenant's Secret costs the operator. Only the Job parses larger values.
const maxValidatedKeyBytes = 8 << 10

// keyValidators parse the values of required keys as the Job does. Their errors never quote the value.
var keyValidators = map[string]func([]byte) error{
	backupformat.KeyRecipients: func(text []byte) error { _, err := stream.ParseRecipients(text); return err },
	backupformat.KeyIdentities: func(text []byte) error { _, err := stream.ParseIdentities(text); return err },
	backupformat.KeyPrivateKey: func(text []byte) error { _, err := backupformat.ParsePrivateKey(text); return err },
	backupformat.KeyPublicKeys: func(text []byte) error { _, err := backupformat.ParsePublicKeys(text); return err },
}

// checkSecretKey returns a problem unless the Secret has a valid value for one of the keys.
func checkSecretKey(secret *corev1.Secret, anyOf []string) *state.Problem {
	i := slices.IndexFunc(anyOf, func(key string) bool { return len(secret.Data[key]) > 0 })
	if i < 0 {
		return describeBadKey(secret, anyOf[0], "lacks the key "+strings.Join(anyOf, " or "))
	}
	if validate := keyValidators[anyOf[i]]; validate != nil && len(secret.Data[anyOf[i]]) <= maxValidatedKeyBytes {
		if err := validate(secret.Data[anyOf[i]]); err != nil {
			return describeBadKey(secret, anyOf[i], "is invalid: "+err.Error())
		}
	}
	return nil
}

// checkKeyPair returns a problem if the valid identities of a Secret cannot decrypt what its valid recipients encrypt.
func checkKeyPair(secret *corev1.Secret) *state.Problem {
	public, private := secret.Data[backupformat.KeyRecipients], secret.Data[backupformat.KeyIdentities]
	if max(len(public), len(private)) > maxValidatedKeyBytes {
		return nil
	}
	recipients, _ := stream.ParseRecipients(public)
	if identities, _ := stream.ParseIdentities(private); !identities.Match(recipients.PublicKeys()) {
		return describeBadKey(secret, backupformat.KeyIdentities, "is invalid: none of its identities belongs to one of its recipients")
	}
	return nil
}

func describeBadKey(secret *corev1.Secret, key, fault string) *state.Problem {
	return newStoreProblem(reason.SecretInvalid, fmt.Sprintf("Secret %q %s", secret.Name, fault), advice.SetStoreSecretKey.With("secret", secret.Name, "key", key))
}

// hasOnlyLocation reports whether a store's Secret has settings, such as an endpoint, but no credentials. The Job then
// uses workload identity.
func hasOnlyLocation(data map[string][]byte) bool {
	credentials := []string{"access-key-id", "secret-access-key", "service-account.json", "account-key", "sas-token"}
	settings := []string{"endpoint", "account-name", "server-side-encryption", "kms-key-id", "https-proxy", "http-proxy", "no-proxy", backupformat.KeyRegion}
	hasKey := func(key string) bool { return len(data[key]) > 0 }
	return !slices.ContainsFunc(credentials, hasKey) && slices.ContainsFunc(settings, hasKey)
}
