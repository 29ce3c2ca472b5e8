package status

// The tests of package backups' statuses use these. They are external, because that package imports this one.
type ToolHealth = toolHealth

var (
	WantHealth                                = wantHealth
	Healthy, Progressing, Suspended, Degraded = healthy, progressing, suspended, degraded
	FirstObserved, AfterGracePeriod           = firstObserved, afterGracePeriod
)
