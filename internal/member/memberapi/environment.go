package memberapi

// An agent reads these environment variables. Each counts if it is not empty.
const (
	// UpstreamReadsEnv stands for spec.etcd.upstreamReads.
	UpstreamReadsEnv = "QUORATE_UPSTREAM_READS"
	// TinyReadsEnv makes watches catch up in tiny steps. Only tests set it.
	TinyReadsEnv = "MEMBER_TEST_TINY_READS"
)
