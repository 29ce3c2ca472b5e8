package server

import (
	"regexp"
	"runtime"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
)

const (
	blockedPanicInterval = 2 * time.Second
	maxStacksBytes       = 1 << 20
)

// startPanic matches the stack of a goroutine that panics while it starts etcd, and captures the function that panicked.
var startPanic = regexp.MustCompile(`\npanic\(.*\n.*\n(.+)\(.*\n(?:.+\n)*.*` + regexp.QuoteMeta(etcd.StartFrame))

// exitOnBlockedPanic ends the process if etcd panics before started is closed. Otherwise the member could hang forever: etcd 3.5
// panics on a damaged record while it holds the database's lock, and its deferred cleanup then waits for that lock.
func exitOnBlockedPanic(started <-chan struct{}, log *zap.Logger) {
	for {
		select {
		case <-started:
			return
		case <-time.After(blockedPanicInterval):
		}
		stacks := make([]byte, maxStacksBytes)
		if match := startPanic.FindSubmatch(stacks[:runtime.Stack(stacks, true)]); match != nil {
			log.Fatal("etcd panicked in " + string(match[1]))
		}
	}
}
