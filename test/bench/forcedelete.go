package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// forceDeleteResult is one line of the file that TestForceDeleted writes. It counts lost writes and replaced members.
type forceDeleteResult struct{ Lost, Replaced int }

// forceDeleteRounds is how often `make soak-forced` runs TestForceDeleted. A round that fails early writes no line.
const forceDeleteRounds = 10

// measureForceDelete reports the results of force-deleting pods while a client writes. The scenarios are a follower,
// the leader, two of three members while the third is frozen, and all members.
func (b *bench) measureForceDelete(context.Context) error {
	text, err := os.ReadFile(b.options.forceDeleteFile)
	if err != nil {
		return fmt.Errorf("no round of force deletions came to its end: %w", err)
	}
	if err := printForceDeleteResults(text); err != nil {
		return fmt.Errorf("read %s: %w", b.options.forceDeleteFile, err)
	}
	return nil
}

// printForceDeleteResults prints the totals of all rounds. text has one JSON line per round.
func printForceDeleteResults(text []byte) error {
	rounds, total := 0, forceDeleteResult{}
	for lines := json.NewDecoder(bytes.NewReader(text)); ; rounds++ {
		var f forceDeleteResult
		if err := lines.Decode(&f); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		total.Lost, total.Replaced = total.Lost+f.Lost, total.Replaced+f.Replaced
	}
	printResult("forcedelete.rounds", float64(rounds), "rounds", atLeast(forceDeleteRounds))
	printResult("forcedelete.lost.writes", float64(total.Lost), "writes", atMost(0))
	printResult("forcedelete.replaced", float64(total.Replaced), "members", atMost(0))
	return nil
}
