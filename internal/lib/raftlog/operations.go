package raftlog

import (
	"bytes"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// maxBranchBytes limits the nesting of transactions to about ten levels.
const maxBranchBytes = 50

// keyRequest is an encoded request for a key or range, with the numbers of its fields. Zero means no such field.
type keyRequest struct {
	message
	branch, verb         string
	key, rangeEnd, value protowire.Number
}

// visitKeys calls visit for each key or range in a field of an InternalRaftRequest.
func visitKeys(request field, branch string, visit func(keyRequest)) {
	const putRequest, deleteRequest = 4, 5
	switch request.number {
	case rangeRequest:
		visit(keyRequest{request.content, branch, "get", 1, 2, 0})
	case putRequest:
		visit(keyRequest{request.content, branch, "put", 1, 0, 2})
	case deleteRequest:
		visit(keyRequest{request.content, branch, "delete", 1, 2, 0})
	case txnRequest:
		visitTxn(request.content, branch, visit)
	}
}

func visitTxn(txn message, branch string, visit func(keyRequest)) {
	if len(branch) > maxBranchBytes {
		visit(keyRequest{branch: branch, verb: "txn (nested too deeply to show)"})
		return
	}
	const compare, success, failure = 1, 2, 3
	for part := range txn.fields() {
		inner := branch
		switch part.number {
		case compare:
			visit(keyRequest{part.content, branch, "if", 3, 64, 7})
			continue
		case failure:
			inner += "else "
		case success:
			inner += "then "
		default:
			continue
		}
		for op := range part.content.fields() {
			op.number += rangeRequest - 1 // RequestOp lists the same four requests, starting at 1.
			visitKeys(op, inner, visit)
		}
	}
}

// touchesPrefix reports whether an entry names a key with the prefix, or a range that overlaps it.
func touchesPrefix(entry message, prefix []byte) (found bool) {
	visitKeys(findRequest(entry), "", func(r keyRequest) {
		key, end := r.content(r.key), r.content(r.rangeEnd)
		found = found || bytes.HasPrefix(key, prefix) || bytes.Compare(key, prefix) < 0 && (string(end) == "\x00" || bytes.Compare(prefix, end) < 0)
	})
	return found
}

func (e *Entry) addOperations(request field, withValues bool) {
	limit, valueBudget := maxListedOperations, 0
	if withValues {
		limit, valueBudget = maxOperations, maxValueBytes
	}
	visitKeys(request, "", func(r keyRequest) {
		if len(e.Operations) == limit {
			e.OmittedOperations++
			return
		}
		key, end, value := r.content(r.key), r.content(r.rangeEnd), r.content(r.value)
		op := Operation{
			Verb: r.branch + r.verb, Detail: r.describe(), ValueSize: len(value), Truncated: max(len(key), len(end)) > maxKeyBytes,
			Key: bytes.Clone(key[:min(len(key), maxKeyBytes)]), RangeEnd: bytes.Clone(end[:min(len(end), maxKeyBytes)]),
		}
		if len(value) <= valueBudget {
			op.Value, valueBudget = bytes.Clone(value), valueBudget-len(value)
		}
		e.Operations = append(e.Operations, op)
	})
}

func (r keyRequest) describe() (detail string) {
	const lease, ignoreValue = 3, 5
	switch r.verb {
	case "if":
		return describeCompare(r.message)
	case "put":
		if r.varint(lease) != 0 {
			detail = fmt.Sprintf("with lease %x", r.varint(lease))
		}
		if r.varint(ignoreValue) != 0 {
			detail += " (keeps the value)"
		}
	}
	return detail
}

func describeCompare(m message) string {
	const result, target, firstOperand = 1, 2, 4
	name, operator := m.enum(target, "version", "create_revision", "mod_revision", "value", "lease"), m.enum(result, "=", ">", "<", "!=")
	operand := int64(m.varint(firstOperand + protowire.Number(m.varint(target)))) // The operands have the order of the targets.
	switch name {
	case "value":
		return "has value " + operator
	case "lease":
		return fmt.Sprintf("has lease %s %x", operator, operand)
	default:
		return fmt.Sprintf("has %s %s %d", name, operator, operand)
	}
}
