package sample

import (
	"context"
	_ "embed"
	"fmt"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// keysFile has a line "== KEY" before each value. A repeated key is a later version.
//
//go:embed keys.txt
var keysFile string

const orderCount = 24

// Orders returns the writes of the shop's orders below prefix.
func Orders(prefix string) (puts []clientv3.Op) {
	states := []string{"open", "paid", "shipped"}
	for n := 1; n <= orderCount; n++ {
		order := fmt.Sprintf(`{"customer":%d,"cents":%d,"state":%q}`, 7*n%37, 199*n, states[n%len(states)])
		puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%04d", prefix, n), order))
	}
	return puts
}

// Write creates the shop's services, configuration, flags and routes below prefix, some in several versions.
// It leaves existing keys unchanged, because the user may have edited them.
func Write(ctx context.Context, kv clientv3.KV, prefix string) error {
	existing, err := kv.Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return fmt.Errorf("list %s: %w", prefix, err)
	}
	versions := map[string][]string{}
	for _, entry := range strings.Split("\n"+strings.TrimSpace(keysFile), "\n== ")[1:] {
		key, value, _ := strings.Cut(entry, "\n")
		versions[prefix+key] = append(versions[prefix+key], value)
	}
	for _, found := range existing.Kvs {
		delete(versions, string(found.Key))
	}
	for len(versions) > 0 {
		var puts []clientv3.Op
		for key, values := range versions {
			puts = append(puts, clientv3.OpPut(key, values[0]))
			if versions[key] = values[1:]; len(values) == 1 {
				delete(versions, key)
			}
		}
		if _, err := kv.Txn(ctx).Then(puts...).Commit(); err != nil {
			return fmt.Errorf("write the sample keys: %w", err)
		}
	}
	return nil
}
