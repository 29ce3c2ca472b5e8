package explorer

// This file serves the members' write-ahead logs, under /api/v1/targets/{target}:
//
//	GET wal/members                               the names of the members, the leader first
//	GET wal?member&before&prefix&limit            WALPage
//	GET wal?member&index&operation&reveal         WALPage with one entry, and the value of one of its operations

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/internal/lib/raftlog"
)

// WALReader reads the write-ahead logs of a target's members. See walclient.Client.
type WALReader interface {
	ListMembers(context.Context) ([]string, error)
	Read(ctx context.Context, member string, query raftlog.Query, meter io.Writer) (raftlog.Page, error)
}

// WALPage is a part of a member's log. Its operations have no values, and their keys are in standard base64.
type WALPage struct {
	raftlog.Page
	// Value belongs to the operation with the number Operation, from 1. By default, that is the first with a value.
	Value     *Value `json:"value,omitempty"`
	Operation int    `json:"operation,omitempty"`
}

// withoutEtcd returns a target whose connection has no etcd client, and is only metered. The log must stay readable
// while etcd is down.
func (t ResolvedTarget) withoutEtcd() ResolvedTarget {
	return ResolvedTarget{Target: Target{ID: t.ID + " (log)"}, Connect: func(context.Context) (*keyspace.Client, error) { return nil, nil }}
}

func (c *call) serveWALMembers() error {
	members, err := c.resolved.WAL.ListMembers(c.r.Context())
	if err != nil {
		return toWALError(err)
	}
	sendJSON(c.w, http.StatusOK, members)
	return nil
}

func (c *call) serveWAL() error {
	p, ctx := c.params(), c.r.Context()
	member, operation := p.query.Get("member"), int(p.number("operation"))
	query, err := raftlog.ParseQuery(p.query)
	if err = cmp.Or(p.err, err); err != nil {
		return Errorf(CodeInvalid, "The request cannot be read: %v", err)
	}
	verb, visibility := "get", kubevalue.Masked
	if p.query.Get("reveal") == "true" {
		if err := c.authorize(PermissionReveal); err != nil {
			return err
		}
		verb, visibility = "reveal", kubevalue.Revealed
	}
	release, err := c.limits.acquire("reads of the log", c.resolved.ID, maxConcurrentReads)
	if err != nil {
		return err
	}
	defer release()
	var page WALPage
	if page.Page, err = c.resolved.WAL.Read(ctx, member, query, walMeter{c}); err != nil {
		return toWALError(err)
	}
	selected := page.extractValue(operation)
	c.audit(verb, fmt.Sprintf("log of %s, entry %d: %s", member, query.Index, selected.Key))
	var body []byte
	slotErr := c.limits.withDecodeSlot(ctx, c.resolved.ID, func() {
		if len(selected.Value) > 0 && len(selected.Value) <= maxDisplayBytes {
			page.Value = new(renderValue(keyspace.KeyValue{Key: string(selected.Key), Value: string(selected.Value)}, visibility))
		}
		body, err = json.Marshal(page)
	})
	if err = cmp.Or(slotErr, err); err == nil {
		sendRawJSON(c.w, http.StatusOK, body)
	}
	return err
}

// extractValue removes all values from the page, because they are not masked, and returns the selected operation.
func (p *WALPage) extractValue(number int) (selected raftlog.Operation) {
	if len(p.Entries) == 1 {
		operations := p.Entries[0].Operations
		number = cmp.Or(number, 1+slices.IndexFunc(operations, func(op raftlog.Operation) bool { return op.ValueSize > 0 }))
		if number > 0 && number <= len(operations) {
			p.Operation, selected = number, operations[number-1]
		}
	}
	for _, entry := range p.Entries {
		for i := range entry.Operations {
			entry.Operations[i].Value = nil
		}
	}
	return selected
}

func toWALError(err error) error {
	code, text := CodeUnavailable, strings.TrimSuffix(err.Error(), ".")+"."
	if apierrors.IsForbidden(err) {
		code = CodeDenied
	}
	return Errorf(code, "%s", strings.ToUpper(text[:1])+text[1:])
}

// walMeter counts the response of an agent for load shedding.
type walMeter struct{ call *call }

// Write implements io.Writer.
func (m walMeter) Write(p []byte) (int, error) {
	if !m.call.Shared {
		return len(p), nil
	}
	return len(p), m.call.connections.recordTraffic(m.call.connection, len(p))
}
