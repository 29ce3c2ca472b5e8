package advice

// rotateCAs takes its value from the shell, because each rotation needs a new one and the status must not change by itself.
var rotateCAs = annotateCluster("rotate-ca=$(date +%s)")

// awaitHibernation stands in for `kubectl quorate hibernate`, which fails because the cluster is stalled while its pods stop.
var awaitHibernation = kubectl("wait " + thisCluster + ` --timeout=10m --for=jsonpath='{.status.conditions[?(@.type=="Ready")].reason}'=Hibernated`)

const clientsReload = ". Clients must load their Secret again"

// Lost or replaced CAs.
var (
	RestoreSecrets = define("RestoreSecrets", "If you have a backup of Secret {secrets...}, restore it", kubectl("apply -f {backupFile}"))
	RotateCAs      = define("RotateCAs", "Without a backup, replace all CAs: set the annotation etcd.quorate.dev/rotate-ca to a new value. "+
		"The members restart one at a time"+
		clientsReload, rotateCAs, see("docs/certificates.md#a-ca-is-lost"))
	ReplaceLostCAs = define("ReplaceLostCAs", "Without a backup, request new CAs with the annotation etcd.quorate.dev/rotate-ca, stop all members with "+
		"spec.hibernated, and start them again. They keep their data"+clientsReload,
		rotateCAs, patchCluster(`spec.hibernated=true`), awaitHibernation, plugin("wake {cluster}"), see("docs/certificates.md#a-ca-is-lost"))
	ReplaceCAsOfDeletedPVCs = define("ReplaceCAsOfDeletedPVCs", "Without a backup, first set the reclaim policy of the members' PersistentVolumes to Retain. "+
		"Only then replace the CAs and bind the volumes again", see("docs/volumes.md#if-the-cas-were-deleted-too"))
	ReissueSecrets = define("ReissueSecrets", "If the CA is unchanged or lost, delete Secret {secrets...}, so that it is issued again",
		kubectl("delete secret {secrets...}"))
	DiscardReplacedCA = define("DiscardReplacedCA", "Only if the CA was replaced and has no backup, discard it, and request new CAs with the annotation "+
		"etcd.quorate.dev/rotate-ca", kubectl("label secret {secret} "+group+"/ca-"), kubectl("delete secret {secret}"), rotateCAs, givesUp,
		see("docs/certificates.md#a-ca-was-replaced-manually"))
	CorrectCA = define("CorrectCA", "To use this CA, correct Secret {secrets...}. It needs the CA's certificate in tls.crt and in ca.crt, "+
		"and its unencrypted key in tls.key", see("docs/certificates.md#a-ca-cannot-be-used"))
	DiscardUnusableCA = define("DiscardUnusableCA", "If no client needs this CA, delete Secret {secret}, and Quorate creates a new CA",
		kubectl("label secret {secret} "+group+"/ca-"), kubectl("delete secret {secret}"), deletes("that CA and its key"))
	RepairSplitTrust = define("RepairSplitTrust", "If it does not join within a minute, make the members trust the same CAs again",
		see("docs/certificates.md#a-ca-was-replaced-manually"))
	ReloadCertificates = define("ReloadCertificates", "If this lasts for two minutes, restart {pods...}. Members keep their data", kubectl("delete pod {pods...}"))
)

// Clients.
var (
	ReloadClientSecrets = define("ReloadClientSecrets", "Make sure that clients load their Secret again before {time}. "+
		"For a rotation, spec.tls.caGracePeriod sets how long they have")
	RestartClients = define("RestartClients", "Renew these certificates if you issue them yourself, and restart the clients. "+
		"An EtcdUser with a long spec.validity needs that less often")
	ClosePlaintext    = define("ClosePlaintext", "Once all clients use TLS, set {fields}", patchCluster(`spec.tls.plaintext="Never"`))
	EnableAuth        = define("EnableAuth", "To turn authentication on, set {fields} in the EtcdCluster", patchCluster(`spec.auth.mode="Enabled"`))
	ShowUsers         = define("ShowUsers", "If this lasts, see which EtcdUser is not ready", kubectl("get etcdusers"))
	CreateRootUser    = define("CreateRootUser", "With the credentials of an administrator of this etcd, create the user root with the role root")
	StopManagingUsers = define("StopManagingUsers", "To admit etcdctl and all other clients, set {fields}", patchCluster(`spec.auth=null`))
)
