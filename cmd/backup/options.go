package main

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/archiver"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query/queryserver"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// options holds the command-line flags. Secrets are passed as files, never as flag values.
type options struct {
	store             store.Options
	save              job.SaveOptions
	archiver          archiver.Options
	selector          job.Selector
	deleteOptions     job.DeleteOptions
	endpoints         []string
	etcdTLSDir        string
	externalDir       string
	verifyWith        string
	serverName        string
	ageDir            string
	signingDir        string
	trustedKeys       []ed25519.PublicKey
	offlineIdentities bool
	allowUnprotected  bool
	timeline          timeline.Record
	probeDir          string
	draftPath         string
	volumes           []memberVolume
	controlTLSDir     string
	allowEmpty        bool
	listenAddress     string
	tokenHash         string
	query             queryserver.Server
	outputPath        string
	cleanOlderThan    time.Duration
	orphansOlderThan  time.Duration
	series            backupformat.Series
	retention         archive.Retention
	expectedBackups   []string
	reference         string
	timeout           time.Duration
	resultPath        string
	log               *slog.Logger
}

func parseFlags(command string, args []string, usage io.Writer) (*options, error) {
	o := &options{}
	flags := flag.NewFlagSet("backup "+command, flag.ContinueOnError)
	flags.SetOutput(usage)
	o.bindStoreFlags(flags)
	o.bindKeyFlags(flags)
	var name string
	o.bindCommandFlags(flags, command, &name)
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if rest := flags.Args(); len(rest) > 0 {
		return nil, fmt.Errorf("unexpected arguments: %s", strings.Join(rest, " "))
	}
	o.save.Name, o.selector.Name, o.deleteOptions.Name = name, name, name
	return o, o.validate(command)
}

// bindCommandFlags adds the flags of one subcommand. name receives the name of the backup.
func (o *options) bindCommandFlags(flags *flag.FlagSet, command string, name *string) {
	switch command {
	case "save":
		flags.StringVar(name, "name", "", "name of the backup in the store")
		o.bindSaveFlags(flags)
	case "archive":
		o.bindArchiveFlags(flags)
	case "read":
		o.bindFetchFlags(flags, name)
	case "fetch":
		o.bindFetchFlags(flags, name)
		flags.StringVar(&o.outputPath, "to", "", "file to write the plain snapshot to")
	case "serve":
		o.bindFetchFlags(flags, name)
		o.bindListenFlags(flags, &o.tokenHash)
	case "query":
		o.bindFetchFlags(flags, name)
		o.bindQueryFlags(flags)
	case "relay":
		o.bindRelayFlags(flags)
	case "find":
		flags.StringVar(&o.reference, "backup", "", "the backup to look for, as NAME or NAME@sha256:CHECKSUM")
	case "catalog":
		o.bindFetchFlags(flags, name)
		flags.StringVar((*string)(&o.series), "dir", "", "list only the backups in this directory, such as prod/demo/")
	case "delete":
		flags.StringVar(name, "name", "", "name of the backup in the store")
		flags.StringVar(&o.deleteOptions.UID, "uid", "", "UID of the EtcdBackup that must own the backup")
	case "send":
		o.bindFetchFlags(flags, name)
		o.bindSendFlags(flags)
	case "list":
		o.bindFetchFlags(flags, name)
		o.bindListFlags(flags)
	case "check":
		flags.StringVar(&o.probeDir, "write-in", "", "directory in which to write, read and delete an object; if unset, the store is only listed")
	}
}

func (o *options) validate(command string) error {
	requiredFlags := map[string][]struct{ flag, value string }{
		"save":   {{"name", o.save.Name}, {"endpoints", strings.Join(o.endpoints, "")}, {"namespace", o.save.Cluster.Namespace}, {"cluster", o.save.Cluster.Name}},
		"fetch":  {{"to", o.outputPath}},
		"send":   {{"control-tls", o.controlTLSDir}, {"volumes", strings.Repeat("x", len(o.volumes))}},
		"serve":  {{"name", o.selector.Name}, {"token-hash", o.tokenHash}},
		"query":  {{"cluster", o.selector.Cluster.Name}, {"token-hash", o.query.TokenHash}, {"timeline-id", strings.Repeat("x", len(o.query.Timelines))}},
		"delete": {{"name", o.deleteOptions.Name}, {"uid", o.deleteOptions.UID}},
	}
	for _, m := range requiredFlags[command] {
		if m.value == "" {
			return fmt.Errorf("%s needs --%s", command, m.flag)
		}
	}
	if c := o.selector.Cluster; c.Name != "" && c.Namespace == "" {
		return fmt.Errorf("%s needs --namespace with --cluster", command)
	}
	if o.allowUnprotected && o.selector.Name == "" && o.selector.Key == "" {
		return fmt.Errorf("%s needs --name or --key with --allow-unprotected", command)
	}
	if o.store.URL == "" && command != "relay" {
		return fmt.Errorf("%s needs --store", command)
	}
	if o.save.SnapshotPath != "" && o.draftPath == "" {
		return errors.New("save needs --keep-manifest with --keep: member prove reads it")
	}
	if command == "save" && o.etcdTLSDir == "" && o.externalDir == "" {
		return errors.New("save needs --etcd-tls or --external")
	}
	if command == "archive" {
		return o.validateArchive()
	}
	return nil
}

func (o *options) bindStoreFlags(flags *flag.FlagSet) {
	flags.StringVar(&o.store.URL, "store", "", "s3://bucket/prefix, gs://bucket/prefix, azblob://container/prefix or file:///volume/prefix")
	flags.StringVar(&o.store.Prefix, "prefix", "", "path between the store's URL and each backup name")
	flags.StringVar(&o.store.Endpoint, "endpoint", "",
		"URL of the storage service, if it is not the cloud provider's default and the credentials do not specify it")
	flags.StringVar(&o.store.Region, "region", "", "region of an S3 bucket")
	flags.BoolFunc("path-style", "use path-style URLs with an S3 endpoint (the default); false uses virtual-hosted-style URLs", func(s string) error {
		pathStyle, err := strconv.ParseBool(s)
		o.store.PathStyle = &pathStyle
		return err
	})
	flags.StringVar(&o.store.Credentials, "credentials", "", "directory with the store's credentials; if unset, the Pod's cloud identity is used")
	flags.StringVar(&o.store.CABundle, "ca-bundle", "", "file with CA certificates to trust in addition to the system's")
	flags.DurationVar(&o.store.StallTimeout, "stall", 30*time.Second, "how long to wait for a store that makes no progress")
	flags.DurationVar(&o.timeout, "timeout", time.Hour, "timeout for the whole command; archive has none by default")
	flags.StringVar(&o.resultPath, "result", "/dev/termination-log", "file to write the result to; if empty, no file is written")
}

func (o *options) bindKeyFlags(flags *flag.FlagSet) {
	flags.StringVar(&o.ageDir, "age", "", "directory with the files recipients and identities; if set, backups must be encrypted")
	flags.BoolVar(&o.offlineIdentities, "offline-identities", false, "a missing identity is a fault only for a command that must decrypt")
	flags.StringVar(&o.signingDir, "signing", "", "directory with the files private-key and public-keys; if set, backups must be signed")
	flags.Func("signed-by", "another trusted Ed25519 public key in PEM; if set, backups must be signed; can be repeated", func(s string) error {
		keys, err := backupformat.ParsePublicKeys([]byte(s))
		o.trustedKeys = append(o.trustedKeys, keys...)
		return err
	})
}

func (o *options) bindTimelineFlag(flags *flag.FlagSet) {
	flags.Func("timeline", "record of the cluster's timeline, as JSON", func(s string) error {
		if err := json.Unmarshal([]byte(s), &o.timeline); err != nil {
			return err
		}
		return o.timeline.Validate()
	})
}

func (o *options) bindListFlags(flags *flag.FlagSet) {
	o.bindTimelineFlag(flags)
	flags.Func("series", "list only the backups of one schedule, by name prefix, such as prod/demo/nightly-", func(s string) error {
		o.series = backupformat.Series(s)
		return nil
	})
	flags.Func("expect", "comma-separated names of backups that should exist; the result lists the indexes of the missing ones", func(s string) error {
		o.expectedBackups = strings.Split(s, ",")
		return nil
	})
	flags.StringVar(&o.retention.ScheduleUID, "expire-archive", "", "UID of the schedule whose expired segments are deleted; needs --series and --timeline")
	flags.DurationVar(&o.retention.KeepFor, "keep-archive-for", 0, "how far back every moment stays restorable; if unset, as far as backups exist")
	flags.DurationVar(&o.orphansOlderThan, "orphans-older-than", 24*time.Hour, "age after which data without a manifest counts as an orphan")
	flags.DurationVar(&o.cleanOlderThan, "clean-older-than", 0, "remove orphans and unfinished uploads older than this; 0 removes nothing")
}

func (o *options) bindCompressionFlag(flags *flag.FlagSet) {
	o.save.Stream.Compression = backupformat.CompressionZstd
	flags.Func("compression", "zstd or none", func(s string) error {
		o.save.Stream.Compression = backupformat.Compression(s)
		return validateOneOf(s, string(backupformat.CompressionZstd), string(backupformat.CompressionNone))
	})
}

func (o *options) bindSaveFlags(flags *flag.FlagSet) {
	o.save.Verification = backupformat.VerificationHash
	flags.Func("endpoints", "comma-separated client URLs of the members", func(s string) error {
		o.endpoints = strings.Split(s, ",")
		return nil
	})
	flags.StringVar(&o.etcdTLSDir, "etcd-tls", "", "directory with client-ca.crt, client.crt and client.key for etcd; required unless --external is set")
	flags.StringVar(&o.externalDir, "external", "", "directory with the Secret of an etcd that Quorate does not run; it must allow the endpoints")
	flags.StringVar(&o.verifyWith, "verify-with", "", "with --external: minor release of the etcd that must be able to read the snapshot")
	flags.StringVar(&o.serverName, "server-name", "", "server name to verify in the members' certificates")
	flags.StringVar(&o.save.Cluster.Namespace, "namespace", "", "namespace of the EtcdCluster")
	flags.StringVar(&o.save.Cluster.Name, "cluster", "", "name of the EtcdCluster")
	flags.StringVar(&o.save.Cluster.UID, "cluster-uid", "", "UID of the EtcdCluster")
	flags.StringVar(&o.save.Cluster.ID, "cluster-id", "", "expected etcd cluster ID, in hexadecimal; a cluster with another ID is rejected")
	o.bindTimelineFlag(flags)
	o.bindCompressionFlag(flags)
	flags.Func("verification", "Hash or None", func(s string) error {
		o.save.Verification = backupformat.Verification(s)
		return validateOneOf(s, string(backupformat.VerificationHash), string(backupformat.VerificationNone))
	})
	flags.StringVar(&o.save.SnapshotPath, "keep", "",
		"file to write the plain snapshot to during verification; the manifest is then stored only after member prove has approved it")
	flags.StringVar(&o.draftPath, "keep-manifest", "", "file to write the draft manifest to, for member prove; required with --keep")
	const rateUsage = "rate limit for reading the snapshot from the member and reading it back from the store; if unset, no limit"
	flags.Func("max-bytes-per-second", rateUsage, func(s string) error {
		n, err := strconv.ParseInt(s, 10, 64)
		o.save.RateLimit = stream.NewRateLimit(n)
		return err
	})
	flags.BoolVar(&o.save.AllowNoQuorum, "survivor", false, "allow a snapshot from a member of a cluster without quorum")
	flags.IntVar(&o.save.Attempts, "attempts", 5, "maximum number of attempts")
}

func (o *options) bindFetchFlags(flags *flag.FlagSet, name *string) {
	flags.StringVar(name, "name", "", "name of the backup in the store; if neither --name nor --key is set, the newest backup is used")
	flags.StringVar(&o.selector.Key, "key", "", "key of an object that etcdctl snapshot save wrote, without a manifest: plain, gzip, zstd or a zip of one file")
	flags.StringVar(&o.selector.Cluster.Namespace, "namespace", "", "use the newest backup of a cluster in this namespace")
	flags.StringVar(&o.selector.Cluster.Name, "cluster", "", "use the newest backup of a cluster with this name; needs --namespace")
	flags.Func("exclude", "comma-separated timeline IDs, backups (NAME.UID) and segments that do not count as the newest", func(s string) error {
		o.selector.Exclude = strings.Split(s, ",")
		return nil
	})
	flags.Func("at", "use the newest backup that started at or before this time (RFC 3339), and its archive until then", func(s string) (err error) {
		o.selector.NotAfter, err = time.Parse(time.RFC3339, s)
		return err
	})
	flags.Int64Var(&o.selector.Revision, "revision", 0, "merge the archive up to exactly this revision")
	flags.StringVar(&o.selector.LastSegment, "last-segment", "", "with --name, --revision and --at: repeat an earlier merge that ended with this segment")
	flags.StringVar(&o.selector.ScratchDir, "scratch", "", "directory for the files of a merge; if unset, the temporary directory")
	flags.Int64Var(&o.selector.KeepHistory, "keep-history", 0, "number of earlier revisions that stay readable after a merge")
	flags.BoolVar(&o.selector.VerifyArchive, "verify-archive", false, "merge the archive only to verify it, and use the backup as it is")
	flags.StringVar(&o.selector.SHA256, "sha256", "", "SHA-256 that the database must have")
	flags.BoolVar(&o.allowUnprotected, "allow-unprotected", false, "with --name or --key: require neither encryption nor a signature")
	flags.Func("new-cluster", "NAMESPACE/NAME of the cluster that is bootstrapped; fail if the selection bypasses a timeline of its own", func(s string) error {
		o.selector.NewCluster.Namespace, o.selector.NewCluster.Name, _ = strings.Cut(s, "/")
		return nil
	})
}

func (o *options) bindListenFlags(flags *flag.FlagSet, tokenHash *string) {
	flags.StringVar(&o.listenAddress, "listen", "127.0.0.1:"+transfer.Port, "address to listen on; the connection is not encrypted")
	flags.StringVar(tokenHash, "token-hash", "", "SHA-256 of the token that kubectl quorate must present")
}

func (o *options) bindSendFlags(flags *flag.FlagSet) {
	flags.Func("volumes", "members to send the snapshot to, as comma-separated HOST:PORT=VOLUME", func(s string) (err error) {
		o.volumes, err = parseVolumes(s)
		return err
	})
	flags.StringVar(&o.controlTLSDir, "control-tls", "", "directory with restore.crt, restore.key and control-ca.crt for the members' control port")
	flags.BoolVar(&o.allowEmpty, "allow-empty", false, "succeed without sending if the store has no backup of the cluster")
}

func validateOneOf(s string, allowed ...string) error {
	if slices.Contains(allowed, s) {
		return nil
	}
	return fmt.Errorf("want %s", strings.Join(allowed, " or "))
}
