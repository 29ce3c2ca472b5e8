package main

import (
	"fmt"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

// checkTimeout limits the search for a linearization. If the events resolve all writes with an unknown outcome, ten
// thousand operations take about one second.
const checkTimeout = 2 * time.Minute

func main() {
	if len(os.Args) != 2 {
		fmt.Println("usage: linearizability FILE")
		os.Exit(2)
	}
	if err := checkHistoryFile(os.Args[1]); err != nil {
		fmt.Println("error:", err)
		os.Exit(1)
	}
}

func checkHistoryFile(path string) error {
	h, err := loadHistory(path)
	if err != nil {
		return err
	}
	start := time.Now()
	result, err := h.validate()
	if err != nil {
		return err
	}
	if err := result.Error(); err != nil {
		htmlPath, model := path+".html", result.Linearization.Model
		hasModel := model.Step != nil || model.StepContext != nil // A failure before the linearization step cannot be visualized.
		if hasModel && porcupine.VisualizePath(model, result.Linearization.Info, htmlPath) == nil {
			err = fmt.Errorf("%w; see %s", err, htmlPath)
		}
		if result.Linearization.Status == validate.Timeout || result.Linearization.Status == validate.DeadlineExceeded {
			return err
		}
		return counterexample{err}
	}
	fmt.Printf("linearizable: %d operations, %d writes took place, judged in %.1f s\n",
		len(h.Operations), len(h.Events), time.Since(start).Seconds())
	return nil
}

// counterexample is the error for a history that no correct cluster can produce. test/e2e searches the output for the
// word "counterexample", and such a failure is never retried.
type counterexample struct{ error }

func (c counterexample) Error() string { return "counterexample: " + c.error.Error() }

func (h History) validate() (result validate.RobustnessResult, err error) {
	if err := h.checkAcknowledgedWrites(); err != nil {
		return result, counterexample{err}
	}
	reports, err := h.buildClientReports()
	if err != nil {
		return result, err
	}
	config := validate.Config{ExpectRevisionUnique: true}
	return validate.ValidateAndReturnVisualize(zap.NewNop(), config, reports, h.persistedRequests(), checkTimeout), nil
}
