package reason

// Reasons of an EtcdUser, and of the condition AuthReady of an EtcdCluster.
const (
	// UserReady: etcd has the user with its permissions, and the Secret has its credentials.
	UserReady Reason = "UserReady"
	// AuthEnabled: authentication is on, and the users in etcd match the EtcdUsers.
	AuthEnabled Reason = "AuthEnabled"
	// AuthDisabled: spec.auth.mode of the EtcdCluster is not Enabled.
	// Next: To use EtcdUsers, set it to Enabled: docs/users.md.
	AuthDisabled Reason = "AuthDisabled"
	// ReconcilingUsers: Quorate is changing users in etcd, or their Secrets.
	ReconcilingUsers Reason = "ReconcilingUsers"
	// ClusterUnavailable: the EtcdCluster has not formed yet, has no quorum, or is being deleted.
	// Next: If this lasts, read the conditions of the EtcdCluster.
	ClusterUnavailable Reason = "ClusterUnavailable"
	// UsersExist: spec.auth.mode is Disabled, but the cluster has EtcdUsers, whose certificates would get access to all keys.
	// Next: Delete the EtcdUsers, or set spec.auth.mode to Enabled.
	UsersExist Reason = "UsersExist"
	// OperatorNotRoot: the certificate in spec.tls.secretRefs.client does not have the common name root, so authentication
	// would lock Quorate out.
	// Next: Reissue that certificate with the common name root.
	OperatorNotRoot Reason = "OperatorNotRoot"
	// TooManyUsers: the cluster has more than 500 EtcdUsers, or etcd's list of users or roles exceeds 64 KiB or 2,048 names.
	// Next: Delete unused users, or use another cluster.
	TooManyUsers Reason = "TooManyUsers"
	// NoClientCA: Quorate cannot issue a certificate, because the cluster uses spec.tls.secretRefs or has lost its client CA.
	// Next: With secretRefs, use credentials: Password. Otherwise read the conditions of the EtcdCluster.
	NoClientCA Reason = "NoClientCA"
	// SecretRejected: the API server rejects the Secret of an EtcdUser, for example because of a quota or a policy.
	// Next: Fix the cause that the message names. Quorate tries again.
	SecretRejected Reason = "SecretRejected"
	// SecretMetadataNotAllowed: spec.secretMetadata of an EtcdUser has a key with a prefix that the EtcdCluster does not allow.
	// The Secret lacks that key. Its credentials work, and are renewed.
	// Next: Remove the key, or add it to spec.auth.userSecrets.allowedMetadataKeys of the EtcdCluster.
	SecretMetadataNotAllowed Reason = "SecretMetadataNotAllowed"
	// AuthRequestFailed: a request to read or change the users in etcd failed.
	// Next: Quorate tries again. If this lasts, fix the cause that the message names.
	AuthRequestFailed Reason = "AuthRequestFailed"
)
