package main

import (
	"context"
	"fmt"
	"log"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const key = "/clients/shared"

// probe runs beside the loop of the example for Go. libraryReport in clientlibraries_test.go describes the output.
func probe(client *clientv3.Client) {
	go reportEvents(client)
	go holdLease(client, "a")
	go holdLease(client, "b")
	for ; ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		if _, err := client.Put(ctx, key, "go"); err != nil {
			fmt.Println("failed", err)
		} else {
			fmt.Println("put", time.Now().UnixMilli())
		}
		cancel()
	}
}

func reportEvents(client *clientv3.Client) {
	for response := range client.Watch(context.Background(), key) {
		for _, event := range response.Events {
			fmt.Println("event", event.Kv.Version)
		}
	}
}

func holdLease(client *clientv3.Client, name string) {
	lease, err := client.Grant(context.Background(), 10)
	if err != nil {
		log.Fatal(err)
	}
	renewals, err := client.KeepAlive(context.Background(), lease.ID)
	if err != nil {
		log.Fatal(err)
	}
	for range renewals {
		fmt.Println("renewed", name)
	}
	fmt.Println("lost", name)
}
