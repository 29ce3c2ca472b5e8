package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/realetcd"
)

func TestGrownValuesResistCompression(t *testing.T) {
	var compressed bytes.Buffer
	compressor, size := gzip.NewWriter(&compressed), 0
	for n := range 50 {
		value := []byte(grownValue(n))
		if !json.Valid(value) {
			t.Fatalf("not JSON: %s", value)
		}
		_, _ = compressor.Write(value)
		size += len(value)
	}
	if err := compressor.Close(); err != nil || compressed.Len() < size/4 {
		t.Errorf("%d bytes compress to %d: %v", size, compressed.Len(), err)
	}
}

func TestGrowAndCheck(t *testing.T) {
	if testing.Short() {
		t.Skip("fills a database")
	}
	ctx, cluster := t.Context(), target{endpoints: realetcd.StartCluster(t, "a", "b")[0].ClientURL}
	var c *clientv3.Client
	var keys int
	for _, mib := range []int{1, 48} {
		err := grow(ctx, cluster, mib)
		if err != nil {
			t.Fatal(err)
		}
		if c, keys, err = connectAndCount(ctx, cluster); err != nil || keys < mib<<20/(7<<10) {
			t.Fatalf("%d MiB have %d keys: %v", mib, keys, err)
		}
		defer c.Close()
	}
	last := grownKey(keys - 1)
	for _, step := range []struct {
		name     string
		change   clientv3.Op
		isIntact bool
	}{
		{"changed value", clientv3.OpPut(last, "changed"), false},
		{"repaired value", clientv3.OpPut(last, grownValue(keys-1)), true},
		{"missing key", clientv3.OpDelete(last), false},
	} {
		if _, err := c.Do(ctx, step.change); err != nil {
			t.Fatal(err)
		}
		if err := checkGrown(ctx, cluster, keys); (err == nil) != step.isIntact {
			t.Errorf("%s: got %v", step.name, err)
		}
	}
}
