package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/metadata"
)

const (
	// requestsMeasurement is the name of a measurement that can run without Kubernetes.
	requestsMeasurement = "requests"

	// Turns are short, because the speed of a shared machine changes within seconds.
	requestClients, requestsPerClient, requestTurns = 32, 25, 60
	// idleWatches is about what one member has of a kube-apiserver. Each occupies a worker of the member's gRPC server.
	idleWatches = 100
	listedKeys  = 50
)

// requestKind is one row of the measurement. Its result is NAME.cpu.ratio.
type requestKind struct {
	name    string
	members int
	send    func(context.Context, *servedCluster) error
}

func listRequestKinds() []requestKind {
	value := strings.Repeat("x", 256)
	over := func(op clientv3.Op) func(context.Context, *servedCluster) error {
		return func(ctx context.Context, c *servedCluster) error { _, err := c.Do(ctx, op); return err }
	}
	put, get, list := over(clientv3.OpPut("key", value)), over(clientv3.OpGet("key")), over(clientv3.OpGet("list/", clientv3.WithPrefix()))
	// This has the shape of a kube-apiserver's update.
	exists := clientv3.Compare(clientv3.ModRevision("key"), ">", 0)
	txn := over(clientv3.OpTxn([]clientv3.Cmp{exists}, []clientv3.Op{clientv3.OpPut("key", value)}, []clientv3.Op{clientv3.OpGet("key")}))

	overJSON := func(path, body string) func(context.Context, *servedCluster) error {
		return func(ctx context.Context, c *servedCluster) error { return c.post(ctx, path, body) }
	}
	return []requestKind{
		{"put", 1, put}, {"txn", 1, txn}, {"get", 1, get}, {"list", 1, list},
		{"json.put", 1, overJSON("/v3/kv/put", `{"key":"a2V5","value":"`+value+`"}`)},
		{"json.get", 1, overJSON("/v3/kv/range", `{"key":"a2V5"}`)},
		{"three.put", 3, put}, {"three.txn", 3, txn}, {"three.get", 3, get}, {"three.list", 3, list},
	}
}

// measureRequests compares the CPU time that members and plain etcd need for the same requests. They take turns.
func (*bench) measureRequests(ctx context.Context) error {
	return errors.Join(compareRequests(ctx, 1), compareRequests(ctx, 3))
}

func compareRequests(ctx context.Context, members int) error {
	var clusters [2]*servedCluster
	for i, command := range []string{serveMemberCommand, servePlainCommand} {
		c, err := startServedCluster(ctx, command, members)
		if err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
		defer c.stop()

		if clusters[i] = c; c.prepare(ctx) != nil {
			return fmt.Errorf("%s accepts no writes", command)
		}
	}

	for _, kind := range listRequestKinds() {
		if kind.members != members {
			continue
		}

		var total [2]float64
		for turn := range requestTurns {
			for _, i := range []int{turn % 2, 1 - turn%2} {
				seconds, err := clusters[i].measureCPU(ctx, kind)
				if err != nil {
					return fmt.Errorf("%s: %w", kind.name, err)
				}
				total[i] += seconds
			}
		}
		printNote("%s: %.1f CPU seconds in Quorate, and %.1f in plain etcd", kind.name, total[0], total[1])
		printResult(kind.name+".cpu.ratio", total[0]/total[1], "ratio", goal{})
	}

	if members > 1 {
		return nil
	}
	return compareStartLists(ctx, clusters)
}

// prepare writes the keys for lists, and opens the idle watches.
func (c *servedCluster) prepare(ctx context.Context) error {
	for i := range listedKeys {
		if _, err := c.Put(ctx, fmt.Sprint("list/", i), strings.Repeat("x", 256)); err != nil {
			return err
		}
	}

	for stream := range idleWatches {
		<-c.Watch(metadata.AppendToOutgoingContext(ctx, "stream", strconv.Itoa(stream)), "idle", clientv3.WithCreatedNotify())
	}
	return nil
}

func (c *servedCluster) measureCPU(ctx context.Context, kind requestKind) (seconds float64, err error) {
	before := c.readCPUSeconds()
	var clients errgroup.Group
	for range requestClients {
		clients.Go(func() (err error) {
			for i := 0; i < requestsPerClient && err == nil; i++ {
				err = kind.send(ctx, c)
			}
			return err
		})
	}

	err = clients.Wait()
	return c.readCPUSeconds() - before, err
}
