package main

import (
	"context"
	"fmt"
	"strings"
	"time"
)

const (
	// soakMeasurement runs only if it is named.
	soakMeasurement = "soak"
	soakDuration    = 15 * time.Minute
)

// measureSoak counts the failed writes of a client that overwrites keys with several times the quota. The cluster has
// default settings, so its volumes of 1Gi give it a quota of 256 MiB.
func (b *bench) measureSoak(ctx context.Context) error {
	const name = "soak"
	if _, err := b.createCluster(ctx, name, replicas); err != nil {
		return err
	}
	pod := b.newLoadPod("soak-writer", []string{name},
		[]string{"--endpoints", clientServiceURL(name), "--tls", "/tls/" + name, "overwrite", soakDuration.String()})
	out, err := b.runPodAfter(ctx, pod, soakDuration)
	if err != nil {
		return err
	}
	lines := strings.Split(strings.TrimSpace(out), "\n")
	var writes, failed int
	if _, err := fmt.Sscanf(lines[len(lines)-1], "writes %d failed %d", &writes, &failed); err != nil {
		return fmt.Errorf("read the writer's result %q: %w", out, err)
	}
	printNote("soak: 1 MiB/s for %s: %s", soakDuration, strings.Join(lines, "; "))
	printResult("soak.failed.writes", float64(failed), "writes", atMost(0))
	return nil
}
