package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

// A kube-apiserver lists all its resources at once when it starts, each in pages. Most are small, and a few have nearly all objects.
const (
	startResources, largeResources             = 60, 4
	smallResourceObjects, largeResourceObjects = 20, 7000
	objectBytes                                = 4 << 10
	startPageSize, startTurns                  = 500, 10
)

func countObjects(resource int) int {
	if resource < largeResources {
		return largeResourceObjects
	}
	return smallResourceObjects
}

// compareStartLists compares the time of those lists with that on plain etcd. The database is as large as the memory for responses.
func compareStartLists(ctx context.Context, clusters [2]*servedCluster) error {
	for _, c := range clusters {
		if err := c.putResources(ctx); err != nil {
			return err
		}
	}

	var total [2]time.Duration
	for turn := range startTurns {
		for _, i := range []int{turn % 2, 1 - turn%2} {
			start := time.Now()
			var lists errgroup.Group
			for resource := range startResources {
				// Another page size makes the member forget how large the lists were.
				lists.Go(func() error { return clusters[i].listResource(ctx, resource, int64(startPageSize+turn)) })
			}
			if err := lists.Wait(); err != nil {
				return err
			}
			total[i] += time.Since(start)
		}
	}

	printNote("the lists of a start take %s in Quorate, and %s in plain etcd", total[0]/startTurns, total[1]/startTurns)
	printResult("start.lists.ratio", total[0].Seconds()/total[1].Seconds(), "ratio", atMost(1))
	return nil
}

func (c *servedCluster) putResources(ctx context.Context) error {
	var writers errgroup.Group
	writers.SetLimit(requestClients)

	value := strings.Repeat("x", objectBytes)
	for resource := range startResources {
		for object := range countObjects(resource) {
			writers.Go(func() error {
				_, err := c.Put(ctx, fmt.Sprintf("/registry/%d/%d", resource, object), value)
				return err
			})
		}
	}
	return writers.Wait()
}

func (c *servedCluster) listResource(ctx context.Context, resource int, pageSize int64) error {
	from, revision, listed := fmt.Sprintf("/registry/%d/", resource), int64(0), 0
	end := clientv3.GetPrefixRangeEnd(from)
	for {
		page, err := c.Get(ctx, from, clientv3.WithRange(end), clientv3.WithLimit(pageSize), clientv3.WithRev(revision))
		if err != nil {
			return err
		}

		if listed += len(page.Kvs); !page.More {
			break
		}
		from, revision = string(page.Kvs[len(page.Kvs)-1].Key)+"\x00", cmp.Or(revision, page.Header.Revision)
	}

	if listed != countObjects(resource) {
		return fmt.Errorf("resource %d has %d objects", resource, listed)
	}
	return nil
}
