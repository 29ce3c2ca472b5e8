package v1alpha1

import (
	"regexp"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdUser gives an application access to an EtcdCluster that has `spec.auth.mode: Enabled`. Quorate creates
// a user and a role in etcd, and the Secret CLUSTER-user-NAME with the credentials. Deleting the EtcdUser
// revokes them and ends their watches. The keys stay.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=etcdusers,singular=etcduser,categories=quorate,scope=Namespaced
// +kubebuilder:subresource:status
// +kubebuilder:selectablefield:JSONPath=`.spec.clusterName`
// +kubebuilder:printcolumn:name=Cluster,type=string,JSONPath=`.spec.clusterName`,description="The EtcdCluster."
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`,description="Whether etcd has the user, and the Secret has its credentials."
// +kubebuilder:printcolumn:name=Secret,type=string,JSONPath=`.status.secretName`,description="The Secret with the credentials."
// +kubebuilder:printcolumn:name=Reason,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`,description="Why the user is ready or not."
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`,description="Time since the object was created."
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63",fieldPath=".metadata",reason=FieldValueInvalid,message="metadata.name must be at most 63 characters, because it is part of the name of a Secret; choose a shorter name"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.passwordFrom) || self.spec.passwordFrom.secretName != self.spec.clusterName + '-user-' + self.metadata.name",fieldPath=".spec.passwordFrom.secretName",reason=FieldValueInvalid,message="spec.passwordFrom.secretName cannot be CLUSTER-user-NAME, because Quorate writes the certificate into that Secret; give yours another name"
type EtcdUser struct {
	metav1.TypeMeta `json:",inline"`

	// Standard object metadata. The name must have at most 63 characters.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// The cluster, the kind of credentials, and the permissions.
	// +required
	Spec EtcdUserSpec `json:"spec"`

	// Whether the user is ready, and where its credentials are.
	// +kubebuilder:default={}
	// +optional
	Status EtcdUserStatus `json:"status,omitzero"`
}

// EtcdUserList is a list of EtcdUser objects.
//
// +kubebuilder:object:root=true
type EtcdUserList struct {
	metav1.TypeMeta `json:",inline"`

	// Standard list metadata.
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	// The users.
	Items []EtcdUser `json:"items"`
}

// EtcdUserSpec is the desired state of a user.
//
// +kubebuilder:validation:XValidation:rule=`has(self.permissions) != (has(self.admin) && self.admin)`,message="specify exactly one of spec.permissions and spec.admin: true"
// +kubebuilder:validation:XValidation:rule=`!has(self.username) && !has(self.passwordFrom) || self.credentials == 'Password'`,message="spec.username and spec.passwordFrom need spec.credentials: Password"
// +kubebuilder:validation:XValidation:rule=`!has(self.username) || self.username != self.clusterName + '-client'`,fieldPath=".username",message="spec.username cannot be CLUSTER-client, which is the user of the shared client certificate; choose another name"
// +kubebuilder:validation:XValidation:rule=`has(self.username) == has(oldSelf.username) && (!has(self.username) || self.username == oldSelf.username)`,fieldPath=".username",message="spec.username is immutable, because a change would lock out the running applications; create another EtcdUser"
type EtcdUserSpec struct {
	// Name of the EtcdCluster in the same namespace. No default. Immutable.
	// +kubebuilder:validation:XValidation:rule=`self == oldSelf`,message="spec.clusterName is immutable; create another EtcdUser for the other cluster"
	// +kubebuilder:validation:Pattern=`^[a-z]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=52
	// +required
	ClusterName string `json:"clusterName"`

	// How the application authenticates. Certificate: the Secret has ca.crt, tls.crt and tls.key, and
	// the certificate names the user. Password: it also has username and password, and the certificate
	// has no common name. JSON clients, such as Patroni and APISIX, need Password. Default: Certificate. Immutable.
	// +kubebuilder:validation:XValidation:rule=`self == oldSelf`,message="spec.credentials is immutable, because an issued certificate stays valid; create another EtcdUser"
	// +kubebuilder:default=Certificate
	// +optional
	Credentials Credentials `json:"credentials,omitempty"`

	// The name with which the application logs in. It stays the same if the EtcdUser is created
	// again. It needs `credentials: Password`, and cannot be root, CLUSTER-client or a user that
	// Quorate did not create. At most 50 letters, digits and . _ @ -. Default: quorate-NAME-UID. Immutable.
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_][-A-Za-z0-9_.@]*$`
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:XValidation:rule=`self.matches('^[A-Za-z0-9_][-A-Za-z0-9_.@]*$')`,message="spec.username must consist of letters, digits and . _ @ -, such as billing"
	// +kubebuilder:validation:XValidation:rule=`self != 'root' && !self.startsWith('quorate-')`,message="spec.username cannot be root or begin with quorate-, because Quorate uses these names; for all permissions, set spec.admin: true"
	// +optional
	Username string `json:"username,omitempty"`

	// A Secret of your own with the password, for example from a secret manager. The password is not
	// copied into the user's Secret. It needs `credentials: Password`. Default: a random password.
	// +optional
	PasswordFrom *PasswordSource `json:"passwordFrom,omitempty"`

	// Whether the user is locked out. Its requests fail and its watches end. Its keys stay, except
	// those whose leases expire. Its credentials work again once this is false. Default: false.
	// +optional
	Suspend bool `json:"suspend,omitempty"`

	// How long the user's certificate is valid, such as 1825d; between 1h and 87600h, and never
	// longer than its CA. Use a long one for an application that reads its certificate only at
	// startup. Deleting the EtcdUser revokes it. Changing this field issues a new certificate, and
	// the old one stays valid. Default: `spec.tls.validity` of the EtcdCluster.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self) && seconds(self) >= seconds('1h') && seconds(self) <= seconds('87600h')`,message="spec.validity must be between 1h and 87600h, in days, hours, minutes and seconds such as 1825d"
	// +optional
	Validity *Duration `json:"validity,omitempty"`

	// The keys that the user may access, by prefix. At most 32. Changes apply at once, also to
	// open watches. No default: set this or `admin`.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=prefix
	// +optional
	Permissions []Permission `json:"permissions,omitempty"`

	// Whether the user has etcd's role root: all keys, compaction, snapshots, members and users.
	// Default: false.
	// +optional
	Admin bool `json:"admin,omitempty"`

	// Limits on the user's load and space. A request over a rate waits for up to one second. A request
	// that is refused fails with ResourceExhausted. Changes apply without a restart. Default: no limits.
	// +optional
	Limits UserLimits `json:"limits,omitzero"`

	// Labels and annotations to add to the user's Secret, for example for a tool that copies it to
	// other namespaces. Keys with a prefix, such as example.com/copy-to, must be listed in
	// `spec.auth.userSecrets.allowedMetadataKeys` of the EtcdCluster. Its `spec.commonMetadata`
	// takes precedence. Default: none.
	// +optional
	SecretMetadata Metadata `json:"secretMetadata,omitzero"`
}

// PasswordSource names the password of an EtcdUser.
type PasswordSource struct {
	// Secret in the same namespace. Its annotation etcd.quorate.dev/password-for must have the name of
	// this EtcdUser. It may be created later. No default.
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +kubebuilder:validation:MaxLength=253
	// +required
	SecretName string `json:"secretName"`

	// The key of the password in that Secret. The password has at most 72 bytes. Line breaks at its
	// end and a byte order mark are not part of it. Default: password.
	// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]+$`
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:default=password
	// +optional
	Key string `json:"key,omitempty"`
}

// UserLimits bounds the load and the space of one user. Each member counts the rates separately, and allows a burst of one second's amount.
type UserLimits struct {
	// Requests per second on each member; between 1 and 1000000. Lease renewals are never limited.
	// Default: no limit.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	RequestsPerSecond *int32 `json:"requestsPerSecond,omitempty"`

	// Bytes of write requests per second on each member, such as 1Mi; between 1Ki and 1Gi. A single
	// larger write passes, and counts against the following seconds. Default: no limit.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.limits.writtenBytesPerSecond must be a whole number of bytes, with or without a suffix, such as 1Mi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('1Ki', '1Gi')`,message="spec.limits.writtenBytesPerSecond must be between 1Ki and 1Gi; omit it for no limit"
	// +optional
	WrittenBytesPerSecond *resource.Quantity `json:"writtenBytesPerSecond,omitempty"`

	// Bytes of keys and values per second that each member sends to the user, such as 10Mi; between
	// 1Ki and 1Gi. Lists, single keys and watches each have this allowance. A single larger response
	// is sent, and counts against the following seconds. Watches wait instead of failing. Default: no limit.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.limits.readBytesPerSecond must be a whole number of bytes, with or without a suffix, such as 1Mi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('1Ki', '1Gi')`,message="spec.limits.readBytesPerSecond must be between 1Ki and 1Gi; omit it for no limit"
	// +optional
	ReadBytesPerSecond *resource.Quantity `json:"readBytesPerSecond,omitempty"`

	// Size of the live keys and values below the prefixes that the user may write, such as 100Mi;
	// between 1Mi and 128Gi. It applies to the whole cluster, and history does not count. Above it,
	// the user's writes fail if they would add to that size. Default: no limit.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.limits.space must be a whole number of bytes, with or without a suffix, such as 1Mi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('1Mi', '128Gi')`,message="spec.limits.space must be between 1Mi and 128Gi; omit it for no limit"
	// +optional
	Space *resource.Quantity `json:"space,omitempty"`
}

// Credentials specifies how a user authenticates.
// +kubebuilder:validation:Enum=Certificate;Password
type Credentials string

const (
	// CredentialsCertificate identifies the user by the common name of its certificate.
	CredentialsCertificate Credentials = "Certificate"
	// CredentialsPassword identifies the user by its name and a password.
	CredentialsPassword Credentials = "Password"
)

// Permission grants access to all keys with a prefix.
type Permission struct {
	// The prefix, such as /orders/. /orders also matches /orders-old, so end it with a separator,
	// unless the application lists its root key without one, as Traefik and APISIX do.
	// `*` is no wildcard. At most 200 characters. No default.
	// +kubebuilder:validation:XValidation:rule=`self != ''`,message="prefix must not be empty, because that would match all keys; use a prefix such as /orders/, or spec.admin: true"
	// +kubebuilder:validation:MaxLength=200
	// +required
	Prefix string `json:"prefix"`

	// Read (get and watch), Write (put and delete) or ReadWrite. No default.
	// +required
	Access Access `json:"access"`
}

// Access is the kind of access to keys.
// +kubebuilder:validation:Enum=Read;Write;ReadWrite
type Access string

const (
	// AccessRead allows get and watch.
	AccessRead Access = "Read"
	// AccessWrite allows put and delete.
	AccessWrite Access = "Write"
	// AccessReadWrite allows both.
	AccessReadWrite Access = "ReadWrite"
)

// EtcdUserStatus is the observed state of a user.
type EtcdUserStatus struct {
	// The generation that the operator last observed. It is -1 until the operator first sees
	// the object, so that tools that wait for it do not report it as finished.
	// +kubebuilder:default=-1
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Name of the user in etcd. Set once its credentials have worked.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Username string `json:"username,omitempty"`

	// Name of the Secret with the credentials. Set once they have worked.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	SecretName string `json:"secretName,omitempty"`

	// ID of the etcd cluster in which the password last worked. A restore changes that ID.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// The user's conditions: Ready, SpaceLow with a space limit, and Stalled while you have to act.
	// +kubebuilder:validation:MaxItems=8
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
}

// Types of conditions that only an EtcdUser has.
const (
	// ConditionSpaceLow: True: the user's keys take at least 80% of spec.limits.space. Unknown: no member has measured them
	// yet, so the limit is not in force. It does not affect Ready. Absent without that limit.
	ConditionSpaceLow = "SpaceLow"
)

// MaxUsers is the most EtcdUsers that one cluster can have. etcd returns all users in one response, whose size is limited.
const MaxUsers = 500

// Keys in the Secret of an EtcdUser with a password, in addition to ca.crt, tls.crt and tls.key.
const (
	SecretKeyUsername = "username"
	SecretKeyPassword = "password"
)

// Username returns the name of the user in etcd. The default is quorate-NAME-UID, with NAME shortened to fit a
// common name of 64 characters. Because of the UID, the certificate of a deleted EtcdUser never names a user again.
func (u *EtcdUser) Username() string {
	if u.Spec.Username != "" {
		return u.Spec.Username
	}

	const maxName = 19
	return "quorate-" + u.Name[:min(len(u.Name), maxName)] + "-" + string(u.UID)
}

var managedUsername = regexp.MustCompile(`^quorate-([-.a-z0-9]{1,19})-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// IsManagedUsername reports whether the name of a user or role in etcd has the default form of EtcdUser.Username.
func IsManagedUsername(name string) bool { return managedUsername.MatchString(name) }

// EtcdUserName returns the name of the EtcdUser whose default Username is given, as far as that includes it: the first 19 characters. It
// returns "" for other users of etcd.
func EtcdUserName(username string) string {
	if match := managedUsername.FindStringSubmatch(username); match != nil {
		return match[1]
	}
	return ""
}

// SecretName returns the name of the Secret with the user's credentials.
func (u *EtcdUser) SecretName() string { return UserSecretName(u.Spec.ClusterName, u.Name) }

// UserSecretName returns the name of the Secret of an EtcdUser: CLUSTER-user-NAME.
func UserSecretName(cluster, user string) string { return cluster + "-user-" + user }
