package v1alpha1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdBackupStore says where backups are stored, and which keys protect them. Clusters,
// schedules, backups and restores in its namespace refer to it by name. Deleting it deletes
// no data.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=etcdbackupstores,singular=etcdbackupstore,categories=quorate,scope=Namespaced
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name=URL,type=string,JSONPath=`.spec.url`,description="Where the backups are."
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`,description="Whether the last check succeeded."
// +kubebuilder:printcolumn:name=Reason,type=string,JSONPath=`.status.conditions[0].reason`,description="Writable, Readable, or what is wrong."
// +kubebuilder:printcolumn:name=Encryption,type=string,JSONPath=`.spec.encryption.secretName`,description="The Secret with the encryption keys."
// +kubebuilder:printcolumn:name=Signing,type=string,JSONPath=`.spec.signing.secretName`,description="The Secret with the signing key."
// +kubebuilder:printcolumn:name=Checked,type=date,priority=1,JSONPath=`.status.lastCheckTime`,description="Time since the last check."
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`,description="Time since the object was created."
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 52",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must be at most 52 characters, because Jobs are named after it; choose a shorter name"
// +kubebuilder:validation:XValidation:rule="!self.metadata.name.contains('.')",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must not contain dots, because pods are named after it; use dashes"
type EtcdBackupStore struct {
	metav1.TypeMeta `json:",inline"`

	// Standard object metadata. The name has at most 52 characters and contains no dots.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Location, credentials and keys.
	// +required
	Spec EtcdBackupStoreSpec `json:"spec"`

	// Result of the last check.
	// +kubebuilder:default={}
	// +optional
	Status EtcdBackupStoreStatus `json:"status,omitzero"`
}

// EtcdBackupStoreList is a list of EtcdBackupStore objects.
//
// +kubebuilder:object:root=true
type EtcdBackupStoreList struct {
	metav1.TypeMeta `json:",inline"`

	// Standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// The stores.
	Items []EtcdBackupStore `json:"items"`
}

// EtcdBackupStoreSpec specifies the location of a store, its credentials and its keys.
//
// +kubebuilder:validation:XValidation:rule=`self.url == oldSelf.url`,fieldPath=".url",message="spec.url is immutable, because existing backups are there; create another EtcdBackupStore, and name it in spec.storeName of the EtcdCluster"
// +kubebuilder:validation:XValidation:rule=`self.url.startsWith('s3://') || (!has(self.region) && !has(self.addressingStyle))`,message="spec.region and spec.addressingStyle apply only to s3://; remove them"
// +kubebuilder:validation:XValidation:rule=`!self.url.startsWith('volume://') || !has(self.secretName)`,message="spec.secretName has no effect on volume://, which needs no credentials; remove it"
// +kubebuilder:validation:XValidation:rule=`!has(self.trustedPublicKeys) || size(self.trustedPublicKeys) == 0 || has(self.signing) || (has(self.readOnly) && self.readOnly)`,fieldPath=".trustedPublicKeys",message="spec.trustedPublicKeys would reject the unsigned backups that are written to this store; add spec.signing, or set spec.readOnly"
type EtcdBackupStoreSpec struct {
	// Where backups are stored: s3://BUCKET/PREFIX, gs://BUCKET/PREFIX,
	// azblob://CONTAINER/PREFIX, or volume://CLAIM/PREFIX for a PersistentVolumeClaim in the
	// same namespace. The prefix is optional. Each backup is stored under
	// NAMESPACE/CLUSTER/NAME.UID, with the UID of its EtcdBackup. Give each environment its
	// own prefix. Put credentials in a Secret, not in the URL. Immutable. No default.
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^(s3|gs|azblob|volume)://[a-z0-9][a-z0-9._-]*(/[^/\pC\\"#%?]+)*/?$') && !self.endsWith(' ') && !self.contains('/../') && !self.endsWith('/..') && !self.contains('/./')`,message="spec.url must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, azblob://CONTAINER/PREFIX or volume://CLAIM/PREFIX, such as s3://backups/env=prod; the prefix must not have control characters, backslashes, double quotes, #, %, ?, the parts . and .., or a final space"
	// +kubebuilder:validation:MaxLength=512
	// +required
	URL string `json:"url"`

	// Secret in the same namespace with the credentials. Keys for s3://: access-key-id,
	// secret-access-key and, if needed, session-token, or AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY
	// and AWS_SESSION_TOKEN. For gs://: service-account.json. For
	// azblob://: account-name, and account-key or sas-token. For any store, the optional key
	// endpoint sets a custom API URL, such as https://minio.example:9000. The credentials are
	// sent only to that endpoint. The key ca.crt holds the CAs that signed its certificate. Other optional keys: https-proxy,
	// http-proxy, no-proxy, and for s3:// server-side-encryption and kms-key-id. Default: the cloud identity of the Jobs' ServiceAccount.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=253
	// +optional
	SecretName string `json:"secretName,omitempty"`

	// Region of an S3 bucket, such as eu-central-1. Default: AWS_REGION in the Secret, or us-east-1.
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9-]+$`
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Region string `json:"region,omitempty"`

	// Where S3 URLs have the bucket. Path: in the path, as most stores other than Amazon S3 need.
	// VirtualHosted: in the host name. Default: Path if the Secret has an endpoint, otherwise
	// VirtualHosted.
	// +optional
	AddressingStyle S3AddressingStyle `json:"addressingStyle,omitempty"`

	// Keys that encrypt every new backup. An unencrypted backup is then restored only by name,
	// with `allowUnprotected`. A bucket needs either this or `unencrypted`. Default: no keys.
	// +optional
	Encryption *BackupEncryption `json:"encryption,omitempty"`

	// Whether backups and the archive may be written to a bucket without `encryption`, so that
	// whoever can read the bucket can read every value. With neither field, Quorate writes to a
	// bucket only if the newest backup there is already unencrypted. It has no effect beside
	// `encryption`, on volume://, or on reading. Default: false.
	// +optional
	Unencrypted bool `json:"unencrypted,omitempty"`

	// Key that signs every new backup, so that a restore rejects backups that someone else added
	// to the store. An unsigned backup is then restored only by name, with `allowUnprotected`.
	// Default: backups are not signed.
	// +optional
	Signing *BackupSigning `json:"signing,omitempty"`

	// Ed25519 public keys in PEM format whose signatures a restore accepts, in addition to the keys
	// of `signing`. A read-only store needs only these. Default: none.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=256
	// +kubebuilder:validation:items:XValidation:rule=`self.matches('^-----BEGIN PUBLIC KEY-----\nMCowBQYDK2VwAyEA[A-Za-z0-9+/]{43}=\n-----END PUBLIC KEY-----\n?$')`,message="each entry of spec.trustedPublicKeys must be an Ed25519 public key in PEM format, as in status.publicKey of the store that signs"
	// +listType=atomic
	// +optional
	TrustedPublicKeys []string `json:"trustedPublicKeys,omitempty"`

	// Whether Quorate only lists and reads backups here, and never writes or deletes. Use it for
	// the store of another environment. Default: false.
	// +optional
	ReadOnly bool `json:"readOnly,omitempty"`

	// Settings of the pods that access this store. The `job` of a backup, schedule or restore takes
	// precedence. Default: the settings inherited from the EtcdCluster.
	// +optional
	Job JobTemplate `json:"job,omitzero"`
}

// S3AddressingStyle is where the URLs of an S3 store have the name of the bucket.
// +kubebuilder:validation:Enum=Path;VirtualHosted
type S3AddressingStyle string

const (
	// AddressingPath uses https://ENDPOINT/BUCKET/KEY.
	AddressingPath S3AddressingStyle = "Path"
	// AddressingVirtualHosted uses https://BUCKET.ENDPOINT/KEY.
	AddressingVirtualHosted S3AddressingStyle = "VirtualHosted"
)

// RequiresSignature reports whether a restore from the store accepts only signed backups.
func (s *EtcdBackupStoreSpec) RequiresSignature() bool {
	return s.Signing != nil || len(s.TrustedPublicKeys) > 0
}

// NeedsEncryptionChoice reports whether the store is a writable bucket that has neither `encryption` nor `unencrypted`.
func (s *EtcdBackupStoreSpec) NeedsEncryptionChoice() bool {
	isBucket := s.URL != "" && !strings.HasPrefix(s.URL, "volume://")
	hasChosen := s.Encryption != nil || s.Unencrypted
	return isBucket && !s.ReadOnly && !hasChosen
}

// EtcdBackupStoreStatus is the result of the last check of a store. Backups and restores do not wait for a check.
type EtcdBackupStoreStatus struct {
	// The generation that the operator last observed. It is -1 until the operator first sees
	// the object, so that tools that wait for it do not report it as finished.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Whether the store accepts the credentials, and whether the keys work.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Cause and advice of each condition that has advice. Conditions with the same message share one entry.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=condition
	// +optional
	Diagnoses []Diagnosis `json:"diagnoses,omitempty"`

	// When the last check started. It is empty while no check covers the current spec and Secrets.
	// +optional
	LastCheckTime *metav1.Time `json:"lastCheckTime,omitempty"`

	// Public half of the signing key in PEM format, for `trustedPublicKeys` of a store that reads these backups.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	PublicKey string `json:"publicKey,omitempty"`

	// The operator that checks this store, as namespace/name.
	// +kubebuilder:validation:MaxLength=317
	// +optional
	Operator string `json:"operator,omitempty"`

	// The operator's private bookkeeping. It can change in any release: do not read or edit it.
	// +optional
	Record StoreRecord `json:"record,omitzero"`
}

// OperatorJobSettings holds the settings of a Job that come from the operator's installation.
type OperatorJobSettings struct {
	// The backup image.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Image string `json:"image,omitempty"`

	// The operator's HTTPS_PROXY, HTTP_PROXY and NO_PROXY, without user and password.
	// +kubebuilder:validation:MaxProperties=3
	// +optional
	Proxy map[string]string `json:"proxy,omitempty"`
}

// StoreRecord is the operator's private bookkeeping for an EtcdBackupStore.
type StoreRecord struct {
	// The inputs of the last check. If one of them changes, the store is checked again.
	// +optional
	LastCheckInputs InputHashes `json:"lastCheckInputs,omitzero"`

	// What the operator gives its Jobs. `kubectl quorate` gives the same to the Job that reads this store.
	// +optional
	Jobs OperatorJobSettings `json:"jobs,omitzero"`
}

// InputHashes has a hash for each input of a backup or a check. An input that does not apply is empty.
type InputHashes struct {
	// Hash of the spec of the store.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Store string `json:"store,omitempty"`

	// Hash of the timeline of the cluster.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Timeline string `json:"timeline,omitempty"`

	// Hash of the Secrets of the store.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Secrets string `json:"secrets,omitempty"`

	// Hash of the settings of the Job's pod.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Settings string `json:"settings,omitempty"`
}

// BackupEncryption specifies the keys that encrypt and decrypt backups, using the age
// format.
type BackupEncryption struct {
	// Secret in the same namespace with two keys. `recipients` holds age public keys
	// (age1...), one per line; the private key of any of them can decrypt the backup.
	// `identities` holds at least one of those private keys (AGE-SECRET-KEY-1...), which
	// Quorate uses to verify and restore the backup. After a rotation, keep the former identities.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	SecretName string `json:"secretName"`

	// Whether the private keys are kept outside Kubernetes on purpose. The Secret then needs
	// `identities` only for a restore, a drill or verification Restore, and Quorate cannot tell
	// whether your keys fit. Default: false.
	// +optional
	OfflineIdentities bool `json:"offlineIdentities,omitempty"`
}

// BackupSigning specifies the key that signs backups.
type BackupSigning struct {
	// Secret in the same namespace with the key `private-key`: an Ed25519 key in PEM format,
	// as written by `openssl genpkey -algorithm ed25519`. It is never sent to the store. The
	// optional key `public-keys` holds the public halves of former keys, which stay trusted.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	SecretName string `json:"secretName"`
}
