package backupformat

// The keys of the Secrets that protect backups.
const (
	// KeyRecipients and KeyIdentities hold public and private age keys, one per line.
	KeyRecipients = "recipients"
	KeyIdentities = "identities"
	// KeyPrivateKey holds the Ed25519 key that signs, and KeyPublicKeys the public halves of former ones, all as PEM.
	KeyPrivateKey = "private-key"
	KeyPublicKeys = "public-keys"
)
