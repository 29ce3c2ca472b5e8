package advice

// Certificates from other issuers.
var (
	CorrectTLSSecret = define("CorrectTLSSecret", "Correct the Secret. Until then, the members keep their present certificates",
		see("docs/certificates.md#using-your-own-certificates"))
	PutBackOldAuthority     = define("PutBackOldAuthority", "To avoid an outage, put back a certificate of the old CA, with that CA in ca.crt")
	RestartWithNewAuthority = define("RestartWithNewAuthority", "To change the CA, with an outage, set spec.hibernated to true until no member's pod is left",
		patchCluster(`spec.hibernated=true`), kubectl("wait --for=delete --timeout=10m pod -l app.kubernetes.io/component=member,"+group+"/cluster={cluster}"),
		patchCluster(`spec.hibernated=false`))
	InstallCertManager = define("InstallCertManager", "Install cert-manager", see("docs/certificates.md#using-cert-manager"))
	CheckIssuer        = define("CheckIssuer", "If this lasts, check that the {kind} {issuer} of spec.tls.issuerRef, in the API group {group}, "+
		"exists and is Ready", kubectl("describe certificate.cert-manager.io {certificate}"))
)

// Users and authentication.
var (
	DeleteEtcdUsers = define("DeleteEtcdUsers", "Delete the EtcdUsers that are no longer needed",
		kubectl("delete etcduser."+group+" {users...}"), deletes("their Secrets, and their accounts in etcd"))
	DeleteUnusedAccounts   = define("DeleteUnusedAccounts", "Remove the users and roles that are not needed, with etcdctl user delete and etcdctl role delete")
	CreateClusterOfUser    = define("CreateClusterOfUser", "Create that EtcdCluster, or apply an EtcdUser for another one")
	IssueRootCertificate   = define("IssueRootCertificate", "Issue the certificate in spec.tls.secretRefs.client again, with the common name root")
	UsePasswordCredentials = define("UsePasswordCredentials", "Create the EtcdUser again with spec.credentials set to Password. That field is immutable")
	RenameUser             = define("RenameUser", "Apply the EtcdUser under another name, which also names its Secret, and remove this one")
	AllowSecretMetadata    = define("AllowSecretMetadata", "Such keys can make other controllers copy the Secret. Remove them from spec.secretMetadata, "+
		"or add them to spec.auth.userSecrets.allowedMetadataKeys of the EtcdCluster", patchCluster(`spec.auth.userSecrets.allowedMetadataKeys=[{keys...}]`))
	CorrectPassword    = define("CorrectPassword", "Write another password into Secret {secret}, or remove its key password to get a random one")
	ResumeUser         = define("ResumeUser", "To resume the user, set {fields}", patch(thisUser, `spec.suspend=false`))
	ChooseUsername     = define("ChooseUsername", "Create the EtcdUser again with another spec.username. That field is immutable")
	ReplaceForeignUser = define("ReplaceForeignUser", "To let Quorate create this user, delete the existing one. Its clients then need the new password",
		plugin("etcdctl {cluster} -- user delete {username}"), deletes("that user, but no key"))
	ProvidePassword = define("ProvidePassword", "Write a password of at most 72 bytes of text into the key {key} of Secret {secret}")
	AllowPassword   = define("AllowPassword", "If the password is meant for this user, name the user in an annotation of the Secret",
		kubectl("annotate --overwrite secret {secret} "+group+"/password-for={user}"))
	SharePassword   = define("SharePassword", "If the Secret is also meant for this user, add a comma and {user} to that annotation")
	RaiseSpaceLimit = define("RaiseSpaceLimit", "Delete some of the user's keys, or set {fields}", patch(thisUser, `spec.limits.space="{size}"`))
	RemoveWildcard  = define("RemoveWildcard", "End spec.permissions[{index}].prefix before the *. For all keys, set spec.admin instead",
		kubectl("patch etcduser."+group+` {user} --type json -p '[{"op":"replace","path":"/spec/permissions/{index}/prefix","value":"{prefix}"}]'`))
)

// The names of an etcd that was moved into a cluster.
var (
	RepairOldNames = define("RepairOldNames", "To stop the old etcd and lead its names to this cluster, repeat the import",
		plugin("import {statefulSet} --into {cluster}"))
)
