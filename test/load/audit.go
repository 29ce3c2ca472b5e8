package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	auditInterval = 20 * time.Millisecond
	// auditAttemptTimeout is short because etcd drops proposals during a change of leader, and clientv3 does not retry them.
	auditAttemptTimeout = 500 * time.Millisecond
	// auditReadTimeout outlasts the 30 seconds for which CoreDNS may cache the former address of a restarted member.
	auditReadTimeout = 90 * time.Second
	// auditTimeout stops an audit whose caller never writes the stop key.
	auditTimeout = 15 * time.Minute
)

// auditResult is the last line that audit prints, as JSON.
type auditResult struct {
	// Acknowledged counts the writes that etcd confirmed.
	Acknowledged int `json:"acknowledged"`
	// Lost counts the acknowledged writes that are missing on at least one member.
	Lost int `json:"lost"`
	// LongestPause is the longest time between two acknowledgements, in nanoseconds.
	LongestPause time.Duration `json:"longestPause"`
}

// audit deletes the keys below prefix, and writes numbered ones until the key prefix+"stop" exists. Then it reads them from every member.
// It prints one line after the first acknowledgement, and an auditResult at the end. The keys stay only if some are lost, for inspection.
func audit(ctx context.Context, t target, prefix string) error {
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	c, err := t.connect()
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if _, err := c.Delete(ctx, prefix, clientv3.WithPrefix()); err != nil {
		return fmt.Errorf("delete the keys of an earlier run: %w", err)
	}
	written, longestPause, err := writeUntilStopped(ctx, c, prefix)
	if err != nil {
		return err
	}
	lost, err := countLost(ctx, t, c, prefix, written)
	if err != nil {
		return err
	}
	if lost == 0 {
		if _, err := c.Delete(ctx, prefix, clientv3.WithPrefix()); err != nil {
			return fmt.Errorf("delete the verified keys: %w", err)
		}
	}
	return json.NewEncoder(os.Stdout).Encode(auditResult{Acknowledged: len(written), Lost: lost, LongestPause: longestPause})
}

// writeUntilStopped returns the acknowledged keys with their values. Each attempt has its own key, since a failed one may still be applied.
func writeUntilStopped(ctx context.Context, c *clientv3.Client, prefix string) (written map[string]string, longestPause time.Duration, err error) {
	written = map[string]string{}
	notStopped := clientv3.Compare(clientv3.CreateRevision(prefix+"stop"), "=", 0)
	var lastAck time.Time
	for n, tick := 1, time.Tick(auditInterval); ctx.Err() == nil; n++ {
		key, value := fmt.Sprintf("%s%06d", prefix, n), (<-tick).UTC().Format(time.RFC3339Nano)
		attemptCtx, cancel := context.WithTimeout(ctx, auditAttemptTimeout)
		response, err := c.Txn(attemptCtx).If(notStopped).Then(clientv3.OpPut(key, value)).Commit()
		cancel()
		switch {
		case err != nil:
			continue
		case !response.Succeeded:
			return written, longestPause, nil
		case lastAck.IsZero():
			fmt.Printf("writing a key below %s every %s\n", prefix, auditInterval)
		default:
			longestPause = max(longestPause, time.Since(lastAck))
		}
		written[key], lastAck = value, time.Now()
	}
	return nil, 0, errors.New("ended before the stop key was written")
}

// countLost counts the written keys that are missing, or have another value, on at least one member.
func countLost(ctx context.Context, t target, c *clientv3.Client, prefix string, written map[string]string) (int, error) {
	list, err := c.MemberList(ctx)
	if err != nil {
		return 0, fmt.Errorf("list members: %w", err)
	}
	copies := map[string]int{}
	for _, m := range list.Members {
		member := target{endpoints: strings.Join(m.ClientURLs, ","), tlsDir: t.tlsDir}
		response, err := readPrefix(ctx, member, prefix)
		if err != nil {
			return 0, fmt.Errorf("read from %s: %w", m.Name, err)
		}
		for _, kv := range response.Kvs {
			if written[string(kv.Key)] == string(kv.Value) {
				copies[string(kv.Key)]++
			}
		}
	}
	lost := 0
	for key := range written {
		if copies[key] < len(list.Members) {
			lost++
		}
	}
	return lost, nil
}

// readPrefix reads the keys below prefix from one member. Each attempt connects again, and so resolves the member's name again.
func readPrefix(ctx context.Context, member target, prefix string) (response *clientv3.GetResponse, err error) {
	ctx, cancel := context.WithTimeout(ctx, auditReadTimeout)
	defer cancel()
	for tick := time.Tick(time.Second); ; <-tick {
		err = member.withClient(ctx, func(ctx context.Context, c *clientv3.Client) (err error) {
			response, err = c.Get(ctx, prefix, clientv3.WithPrefix())
			return err
		})
		if err == nil || ctx.Err() != nil {
			return response, err
		}
	}
}
