package filter

// check is one reason to refuse a request.
type check struct {
	// name is the label "check" of quorate_member_user_refusals_total.
	name string
	// run returns the gRPC status for the client, or nil. It may wait, and may rely on the checks before it.
	run func(*Filter, *request) error
}

// checks lists all checks in order. The comment of a check that works around a defect of etcd has a line "Affects:" with
// the releases, which hack/defects describes. Delete the check when no supported release is among them.
var checks = []check{
	// Who is served.
	{"member-stopping", (*Filter).checkStopping},
	{"users-not-reconciled", (*Filter).checkGate},
	{"credentials", (*Filter).checkCredentials},
	{"request-rate", (*Filter).limitRequestRate},
	{memoryCheck, (*Filter).checkMemory},
	{"cold-start", (*Filter).awaitColdStart},
	{"damaged-keys", (*Filter).withholdDamagedKeys},

	// What one request may cost. Only from here on is its message complete.
	{sizeCheck, (*Filter).decode},
	{"login", (*Filter).limitLogins},
	{"transaction-operations", (*Filter).checkOperationCount},
	{"transaction-repeated-reads", (*Filter).checkRepeatedReads},
	{"watch-filters", (*Filter).deduplicateWatchFilters},

	// What etcd accepts but mishandles.
	{"unknown-enum", (*Filter).checkEnums},
	{"put-and-delete", (*Filter).checkPutsAgainstDeletes},
	{"past-read-with-write", (*Filter).checkPastReads},
	{"auth-name", (*Filter).checkAuthNames},
	{"downgrade", (*Filter).checkDowngrade},
	{"health-service", (*Filter).mergeUnknownServices},

	// What separates users.
	{"permission", (*Filter).checkPermissions},
	{"lease-id", (*Filter).assignLeaseID},

	// What a move forbids.
	{"membership", (*Filter).protectMembership},
	{"own-fence", (*Filter).protectOwnFence},
	{"fence", (*Filter).holdWhileFenced},

	// What a permitted request costs, given the stored data.
	{shareCheck, (*Filter).chargeBlockingTime},
	{"rewritten-values", (*Filter).countRewrittenValues},
	{"write-rate", (*Filter).limitWriteRate},
	{"read-rate", (*Filter).limitReadRate},
	{spaceCheck, (*Filter).limitSpace},

	// What the members have room for.
	{"log-memory", (*Filter).awaitLogMemory},
	{"volume-space", (*Filter).checkVolumeSpace},
	{"read-memory", (*Filter).awaitReadMemory},

	// After all waits. forward does the same for other callers, without catching up.
	{"administrator", (*Filter).confirmAdministrator},
}

const (
	// memoryCheck also counts the refusals of package membudget.
	memoryCheck = "caller-memory"
	// sizeCheck also counts the refusals of WrapJSON.
	sizeCheck = "message-size"
	// shareCheck and spaceCheck also run for the transactions of Lock and Election.
	shareCheck = "time-share"
	spaceCheck = "space"
)
