package advice

const retryPodCreation = "annotate --overwrite statefulset.apps {cluster} retry=$(date +%s)"

// Resources of the members.
var (
	RaiseMemberMemory = define("RaiseMemberMemory", "To give the members more memory, set {fields}. Many keys and large values need more",
		patchCluster(`spec.podTemplate.resources.limits.memory="{memoryLimit}"`, `spec.podTemplate.resources.requests.memory="{memory}"`,
			`spec.podTemplate.resources.requests.cpu="{cpu}"`), see("docs/sizing.md"))
	LowerMemberRequests = define("LowerMemberRequests", "If the members need less than they request, set {fields}, or to another lower value",
		patchCluster(`spec.podTemplate.resources.requests.cpu="{cpu}"`, `spec.podTemplate.resources.requests.memory="{memory}"`))
	SetMemberResources = define("SetMemberResources", "To meet the rules of the namespace, set requests and limits in spec.podTemplate.resources",
		patchCluster(`spec.podTemplate.resources.requests.cpu="{cpu}"`, `spec.podTemplate.resources.requests.memory="{memory}"`,
			`spec.podTemplate.resources.limits.cpu="{cpuLimit}"`, `spec.podTemplate.resources.limits.memory="{memoryLimit}"`))
)

// Pods that Kubernetes does not create.
var (
	ExtendResourceQuota = define("ExtendResourceQuota", "To make room in ResourceQuota {quota}, set {fields}. The annotation retry makes Kubernetes "+
		"create missing pods at once", patch("resourcequota {quota}", `spec.hard.{resourceA}="{amountA}"`, `spec.hard.{resourceB}="{amountB}"`,
		`spec.hard.{resourceC}="{amountC}"`, `spec.hard.{resourceD}="{amountD}"`), kubectl(retryPodCreation))
	RetryPodCreation = define("RetryPodCreation", "After a fix outside the spec, Kubernetes can take 17 minutes to create the pod. "+
		"To retry now, change the annotation retry of the StatefulSet", kubectl(retryPodCreation))
	ChangeLimitRange    = define("ChangeLimitRange", "To keep the spec, change the LimitRange. The command shows its rules", kubectl("describe limitrange"))
	ShortenQuotaRules   = define("ShortenQuotaRules", "Delete or shorten some of the namespace's ResourceQuotas and LimitRanges")
	AllowMemberPods     = define("AllowMemberPods", "Adapt spec.podTemplate to the rule that the error names, or have that rule allow the members' pods")
	CheckPodWebhooks    = define("CheckPodWebhooks", "If this lasts, check the admission webhooks for pods")
	RemovePodFinalizers = define("RemovePodFinalizers", "If the controller that added the finalizers of pod {pod} is gone, remove metadata.finalizers",
		patch("pod {pod}", `metadata.finalizers=null`))
)

// Scheduling and nodes.
var (
	RemovePodSetting = define("RemovePodSetting", "If spec.podTemplate.{field} is wrong, correct it, or remove it", patchCluster(`spec.podTemplate.{field}=null`))
	TolerateTaint    = define("TolerateTaint", "If members may run on nodes with the taint {taint}, add it to spec.podTemplate.tolerations",
		patchCluster(`spec.podTemplate.tolerations=[{"key":"{taint}","operator":"Exists"}]`))
	RemoveNodeTaint = define("RemoveNodeTaint", "To let pods onto node {node} again, remove its taint {taint}", shell("kubectl taint node {node} {taint}-"))
	UncordonNode    = define("UncordonNode", "To let pods onto node {node} again, uncordon it", shell("kubectl uncordon {node}"))
	ShareNodes      = define("ShareNodes", "To let members share a node, whose loss can then break the quorum, replace spec.podTemplate.topologySpreadConstraints",
		patchCluster(`spec.podTemplate.topologySpreadConstraints=[{"topologyKey":"kubernetes.io/hostname","maxSkew":1,"whenUnsatisfiable":"ScheduleAnyway"}]`))
	SelectMembers = define("SelectMembers", "To select the members, replace the labelSelector of spec.podTemplate.{field}",
		kubectl("patch "+thisCluster+` --type json -p '[{"op":"add","path":"/spec/podTemplate/{path}/labelSelector",`+
			`"value":{"matchLabels":{"app.kubernetes.io/component":"member","`+group+`/cluster":"{cluster}"}}}]'`))
	AddFittingNode = define("AddFittingNode", "To keep the spec, add a node that fits the pod and its volume, or free resources on one")
	AddLargerNode  = define("AddLargerNode", "To keep the requests, add a larger node. Quorate sees it within five minutes", see("docs/rollout.md#resources"))

	BringNodeBack        = define("BringNodeBack", "If node {node} is down, bring it back")
	MarkNodeOutOfService = define("MarkNodeOutOfService", "Only if the machine of node {node} is off, taint the node as out of service. "+
		"If all other nodes have a member, the new member may be unschedulable until you add a node or let members share one",
		shell("kubectl taint --overwrite node {node} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"),
		deletes("the node's pods in all namespaces, and the data of each member, of any cluster, whose volume is on that node"))
)

// Containers that do not run.
var (
	SetImagePullSecret = define("SetImagePullSecret", "If the registry needs credentials, replace spec.podTemplate.imagePullSecrets by the Secret that has them",
		patchCluster(`spec.podTemplate.imagePullSecrets=[{"name":"{pullSecret}"}]`))
	ProvideMemberImage = define("ProvideMemberImage", "Check that the nodes reach the registry, or load the image into them. The Events have the error",
		kubectl("get events --field-selector reason=Failed"))
	ReadCrashLog         = define("ReadCrashLog", "The log of pod {pod} says why it ended", kubectl("logs --previous {pod}"))
	FixInjectedContainer = define("FixInjectedContainer", "Fix the injected container, or turn the injection off. Both apply only to new pods")
	RetryImageValidation = define("RetryImageValidation", "To validate the image again at once, delete pod {pod}", kubectl("delete pod {pod}"))
)

// Volumes that do not bind, or that hold other data.
var (
	SetStorageClass = define("SetStorageClass", "To use another StorageClass, set {fields}", patchCluster(`spec.storage.storageClassName="{storageClass}"`))

	RestoreWithOtherClass = define("RestoreWithOtherClass", "To use another StorageClass, delete EtcdRestore {restore}, set {fields}, and restore again",
		kubectl("delete etcdrestore."+group+" {restore}"), patchCluster(`spec.storage.storageClassName="{storageClass}"`), givesUp)
	CreateStorageClass = define("CreateStorageClass", "To keep the spec, create the StorageClass that it names. If it names none, mark one as the default")
	ProvideVolume      = define("ProvideVolume", "Create a PersistentVolume with ReadWriteOnce and at least {size} for each PVC, "+
		"or check the provisioner if their StorageClass has one")
	ReplaceExchangedMember = define("ReplaceExchangedMember", "If the former volume of PVC {pvc} still exists, put it back. "+
		"Otherwise replace the member with the annotation "+group+"/replace", annotateCluster("replace={id}"), deletes("that PVC and its present volume"))
)
