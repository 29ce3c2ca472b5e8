// Command robustness runs the traffic and the validators of etcd's robustness suite against a running cluster.
// TestRobustness in test/e2e starts it, and operates on the cluster meanwhile.
//
//	robustness etcd|kubernetes DIR ENDPOINT...
//
// The endpoints are plaintext, because the suite's client has no TLS. The cluster must be at revision 1, and must have
// no other writer. The traffic runs until a stopRequest arrives on standard input as JSON. The command then writes its
// result to DIR/result.json, and the history to DIR/report if a validator has not succeeded. A failed validation does
// not change the exit code.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.uber.org/zap"
)

// stopRequest ends the traffic.
type stopRequest struct {
	// DataDirs are etcd's data directories. Together, their WALs must hold every entry since the bootstrap.
	DataDirs []string
	// Phases are the intervals for which the result counts the traffic.
	Phases map[string]interval
}

type interval struct{ Start, End time.Time }

// errorLog prints the errors that the suite logs and does not return, such as an unreadable WAL.
var errorLog = zap.NewExample(zap.IncreaseLevel(zap.ErrorLevel))

func main() {
	if len(os.Args) < 4 || workloads[os.Args[1]] == nil {
		fmt.Println("usage: robustness etcd|kubernetes DIR ENDPOINT...")
		os.Exit(2)
	}
	if err := recordAndValidate(os.Args[1], os.Args[2], os.Args[3:]); err != nil {
		fmt.Println("error:", err)
		os.Exit(1)
	}
}

func recordAndValidate(workload, dir string, endpoints []string) error {
	r, err := startTraffic(workloads[workload], endpoints)
	if err != nil {
		return fmt.Errorf("start the traffic: %w", err)
	}
	var stop stopRequest
	if err := json.NewDecoder(os.Stdin).Decode(&stop); err != nil {
		return fmt.Errorf("read the stop request: %w", err)
	}
	h, err := r.stopTraffic()
	if err != nil {
		return fmt.Errorf("stop the traffic: %w", err)
	}
	if h.persisted, err = readPersistedRequests(stop.DataDirs, filepath.Join(dir, "wal")); err != nil {
		return fmt.Errorf("read the WALs: %w", err)
	}
	result, reportErr := h.evaluate(stop.Phases, filepath.Join(dir, "report"))
	raw, err := json.Marshal(result)
	if err != nil {
		return err
	}
	return errors.Join(reportErr, os.WriteFile(filepath.Join(dir, "result.json"), raw, 0o600))
}
