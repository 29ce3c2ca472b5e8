//go:build etcd35

package etcdline

import (
	"flag"
	"reflect"
	"time"

	"go.etcd.io/etcd/pkg/v3/flags"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
)

// flagNameByConfigKey lists the settings whose flag name differs from their configuration file key, which is the JSON
// tag in embed.Config.
var flagNameByConfigKey = map[string]string{"experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries"}

// AddFlags defines a flag for each field of embed.Config, named after its configuration file key. etcd 3.5 defines its
// flags only in its main package.
func AddFlags(c *embed.Config, set *flag.FlagSet) {
	set.Var(flags.NewUniqueURLsWithExceptions("*", "*"), "cors", "")
	set.Var(flags.NewUniqueStringsValue("*"), "host-whitelist", "")
	set.Var(flags.NewUint32Value(c.MaxConcurrentStreams), "max-concurrent-streams", "")
	set.BoolVar(&c.SocketOpts.ReuseAddress, "socket-reuse-address", c.SocketOpts.ReuseAddress, "")
	set.DurationVar(&rafthttp.ConnReadTimeout, "raft-read-timeout", rafthttp.DefaultConnReadTimeout, "")
	set.DurationVar(&rafthttp.ConnWriteTimeout, "raft-write-timeout", rafthttp.DefaultConnWriteTimeout, "")
	fields := reflect.ValueOf(c).Elem()
	for i := range fields.NumField() {
		name := fields.Type().Field(i).Tag.Get("json")
		if flagName, ok := flagNameByConfigKey[name]; ok {
			name = flagName
		}
		if name == "" || name == "-" || set.Lookup(name) != nil || !fields.Type().Field(i).IsExported() {
			continue
		}
		addFlag(set, name, fields.Field(i).Addr().Interface())
	}
}

// addFlag defines a flag for a scalar field. It skips the other fields, which are certificates and URLs that Quorate
// sets itself.
func addFlag(set *flag.FlagSet, name string, field any) {
	switch p := field.(type) {
	case *bool:
		set.BoolVar(p, name, *p, "")
	case *int:
		set.IntVar(p, name, *p, "")
	case *int64:
		set.Int64Var(p, name, *p, "")
	case *uint:
		set.UintVar(p, name, *p, "")
	case *uint64:
		set.Uint64Var(p, name, *p, "")
	case *string:
		set.StringVar(p, name, *p, "")
	case *time.Duration:
		set.DurationVar(p, name, *p, "")
	}
}

// FinishFlags applies the defaults of etcd's flags where package embed has different ones. Without them, embed rejects
// a compaction retention that has no mode.
func FinishFlags(c *embed.Config, _ *flag.FlagSet) error {
	if c.AutoCompactionRetention == "" {
		c.AutoCompactionRetention = "0"
	} else if c.AutoCompactionMode == "" {
		c.AutoCompactionMode = embed.CompactorModePeriodic
	}
	return nil
}

// NewConfig returns the defaults of etcd.
func NewConfig() *embed.Config { return embed.NewConfig() }

// SetCompactionPace sets the revisions in one batch of a compaction, and the pause after it.
func SetCompactionPace(c *embed.Config, batchLimit int, sleepInterval time.Duration) {
	c.ExperimentalCompactionBatchLimit, c.ExperimentalCompactionSleepInterval = batchLimit, sleepInterval
}
