package advice

// The cluster as a whole.
var (
	ShowStatus = define("ShowStatus", "The status of the cluster says why, and what to do", plugin("status {cluster}"))
	Resume     = define("Resume", "To let Quorate continue, set {fields}", patchCluster(`spec.paused=false`))
	Wake       = define("Wake", "To start the members, set {fields}", patchCluster(`spec.hibernated=false`))

	RaiseResourceQuota = define("RaiseResourceQuota", "Raise the namespace's ResourceQuota, or free some of it. The command shows what is used",
		kubectl("describe resourcequota"))
	AllowRequest = define("AllowRequest", "Allow the request, in the policy or the RBAC rule that the error names")
	ExemptObject = define("ExemptObject", "Exempt the object from that policy or controller")
	InspectPod   = define("InspectPod", "The Events and the last state of pod {pod} may say more", kubectl("describe pod {pod}"))
)
