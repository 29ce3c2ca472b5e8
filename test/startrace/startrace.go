// Package startrace keeps a known panic of raft from ending a test process that runs members.
package startrace

import (
	"strings"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

// Ignore makes etcd's logger ignore the panic at an election that coincides with the end of the replay (decision 0013). In a pod, the
// container would restart. The short ticks of tests make the race likely.
func Ignore() zap.Option { return zap.WithPanicHook(hook{}) }

type hook struct{}

func (hook) OnWrite(entry *zapcore.CheckedEntry, _ []zap.Field) {
	if !strings.HasPrefix(entry.Message, "error scanning unapplied entries [1,") {
		panic(entry.Message)
	}
}
