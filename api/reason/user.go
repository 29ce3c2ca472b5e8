package reason

// Reasons of an EtcdUser, and of the condition AuthReady of an EtcdCluster.
const (
	// UserReady: etcd has the user with its permissions, and the Secret has its credentials.
	UserReady Reason = "UserReady"
	// AuthEnabled: authentication is on, and the users in etcd match the EtcdUsers.
	AuthEnabled Reason = "AuthEnabled"
	// AuthDisabled: spec.auth.mode of the EtcdCluster is not Enabled.
	AuthDisabled Reason = "AuthDisabled"
	// ReconcilingUsers: Quorate is changing users in etcd, or their Secrets.
	ReconcilingUsers Reason = "ReconcilingUsers"
	// ClusterUnavailable: the EtcdCluster has not formed yet, has no quorum, or is being deleted.
	ClusterUnavailable Reason = "ClusterUnavailable"
	// UsersExist: spec.auth.mode is Disabled, but the cluster has EtcdUsers, whose certificates would get access to all keys.
	UsersExist Reason = "UsersExist"
	// OperatorNotRoot: the certificate in spec.tls.secretRefs.client does not have the common name root, so authentication
	// would lock Quorate out.
	OperatorNotRoot Reason = "OperatorNotRoot"
	// TooManyUsers: the cluster has more than 500 EtcdUsers, or etcd's list of users or roles exceeds 96 KiB or 2,048 names.
	TooManyUsers Reason = "TooManyUsers"
	// NoClientCA: Quorate cannot issue a certificate, because the cluster uses spec.tls.secretRefs or has lost its client CA.
	NoClientCA Reason = "NoClientCA"
	// SecretRejected: the API server rejects the Secret of an EtcdUser, for example because of a quota or a policy. Quorate tries again.
	SecretRejected Reason = "SecretRejected"
	// SecretMetadataNotAllowed: spec.secretMetadata of an EtcdUser has a key with a prefix that the EtcdCluster does not allow.
	// The Secret lacks that key. Its credentials work, and are renewed.
	SecretMetadataNotAllowed Reason = "SecretMetadataNotAllowed"
	// UserSuspended: spec.suspend of the EtcdUser is true, and etcd refuses its credentials.
	UserSuspended Reason = "UserSuspended"
	// UsernameTaken: spec.username belongs to another EtcdUser, or to a user in etcd that Quorate did not create.
	UsernameTaken Reason = "UsernameTaken"
	// PasswordUnavailable: the Secret of spec.passwordFrom is missing, does not name the EtcdUser, or has no password that etcd can use.
	PasswordUnavailable Reason = "PasswordUnavailable"
	// LimitsNotEnforced: members run an earlier agent, which ignores spec.limits.space and spec.limits.readBytesPerSecond. The
	// credentials work.
	LimitsNotEnforced Reason = "LimitsNotEnforced"
	// MeasuringSpace: no member has measured the keys of the EtcdUser yet. Until then, its writes pass.
	MeasuringSpace Reason = "MeasuringSpace"
	// WithinSpaceLimit: the keys of the EtcdUser take less than 80% of spec.limits.space.
	WithinSpaceLimit Reason = "WithinSpaceLimit"
	// NearSpaceLimit: the keys of the EtcdUser take at least 80% of spec.limits.space.
	NearSpaceLimit Reason = "NearSpaceLimit"
	// SpaceLimitReached: the keys of the EtcdUser take all of spec.limits.space. Its writes fail if they would take more.
	SpaceLimitReached Reason = "SpaceLimitReached"
	// AuthRequestFailed: a request to read or change the users in etcd failed. Quorate tries again.
	AuthRequestFailed Reason = "AuthRequestFailed"
)
