package main

import (
	"fmt"
	"slices"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

// buildClientReports converts the history to the input of etcd's validation. It assigns operations to clients so that
// each client's operations are sequential, and a put with an unknown outcome is the last operation of its client.
func (h History) buildClientReports() ([]report.ClientReport, error) {
	var clients []report.ClientReport
	lastReturn := map[int]int64{} // by client, for clients that can take another operation
	for _, o := range h.completeAppliedPuts() {
		operation, err := o.toPorcupine()
		if err != nil {
			return nil, err
		}
		id := -1
		for candidate := range clients {
			if last, available := lastReturn[candidate]; available && last < operation.Call {
				id = candidate
				break
			}
		}
		if id < 0 {
			id = len(clients)
			clients = append(clients, report.ClientReport{ClientID: id + 1})
		}
		operation.ClientId = id
		clients[id].KeyValue = append(clients[id].KeyValue, operation)
		lastReturn[id] = operation.Return
		if o.Kind == kindPut && o.Error != "" {
			delete(lastReturn, id)
		}
	}
	return clients, nil
}

// completeAppliedPuts returns the operations, with a response for each put that failed for its client but was applied. The
// response has the revision of the event, and the time at which any client first saw that revision or a later one. Without
// it, the search would try each order of these puts, and not end after an outage.
func (h History) completeAppliedPuts() []Operation {
	type write struct{ key, value string }
	revisions, attempts, end := map[write]int64{}, map[write]int{}, int64(0)
	for _, e := range h.Events {
		revisions[write{e.Key, e.Value}] = e.Revision
	}
	for _, o := range h.Operations {
		if end = max(end, o.Return); o.Kind == kindPut {
			attempts[write{o.Key, o.Value}]++
		}
	}
	operations := slices.Clone(h.Operations)
	for i, o := range operations {
		w := write{o.Key, o.Value}
		if o.Kind != kindPut || o.Error == "" || revisions[w] == 0 || attempts[w] > 1 {
			continue
		}
		o.Error, o.Revision, o.Return = "", revisions[w], end
		for _, later := range h.Operations {
			if later.Error == "" && later.Revision >= o.Revision {
				o.Return = min(o.Return, later.Return)
			}
		}
		operations[i] = o
	}
	return operations
}

func (o Operation) toPorcupine() (porcupine.Operation, error) {
	var request model.EtcdRequest
	var response model.EtcdResponse
	switch o.Kind {
	case kindPut:
		request, response.Txn = newPutRequest(o.Key, o.Value), &model.TxnResponse{Results: []model.EtcdOperationResult{{}}}
	case kindGet:
		request = model.EtcdRequest{Type: model.Range, Range: &model.RangeRequest{RangeOptions: model.RangeOptions{Start: o.Key}}}
		response.Range = &model.RangeResponse{KVs: []model.KeyValue{}}
		if o.Version > 0 {
			response.Range.Count = 1
			response.Range.KVs = append(response.Range.KVs, model.KeyValue{Key: o.Key, ValueRevision: model.ValueRevision{
				Value: model.ToValueOrHash(o.Value), ModRevision: o.ModRevision, Version: o.Version,
			}})
		}
	default:
		return porcupine.Operation{}, fmt.Errorf("%q is no kind of operation", o.Kind)
	}
	response.Revision = o.Revision
	output := model.MaybeEtcdResponse{EtcdResponse: response}
	if o.Error != "" {
		output = model.MaybeEtcdResponse{Error: o.Error}
	}
	return porcupine.Operation{Input: request, Call: o.Call, Output: output, Return: max(o.Return, o.Call+1), Metadata: output}, nil
}

func newPutRequest(key, value string) model.EtcdRequest {
	return model.EtcdRequest{Type: model.Txn, Txn: &model.TxnRequest{
		OperationsOnSuccess: []model.EtcdOperation{{
			Type: model.PutOperation, Put: model.PutOptions{Key: key, Value: model.ToValueOrHash(value)},
		}},
	}}
}

// persistedRequests returns the writes that the cluster applied. They determine which writes with an unknown outcome
// took effect.
func (h History) persistedRequests() []model.EtcdRequest {
	requests := make([]model.EtcdRequest, len(h.Events))
	for i, e := range h.Events {
		requests[i] = newPutRequest(e.Key, e.Value)
	}
	return requests
}
