package main

import (
	"fmt"
	"strings"
)

// Nine clean rounds out of ten miss the goal, because the tenth failed before it could write its result.
func Example_printForceDeleteResults() {
	const round = `{"lost": 0, "replaced": 0}` + "\n"
	for _, rounds := range []int{10, 9} {
		if err := printForceDeleteResults([]byte(strings.Repeat(round, rounds))); err != nil {
			fmt.Println(err)
		}
	}
	if err := printForceDeleteResults([]byte(`{"lost": 2, "replaced": 1}`)); err != nil {
		fmt.Println(err)
	}
	// Output:
	// forcedelete.rounds 10 rounds  goal >=10 pass
	// forcedelete.lost.writes 0 writes  goal <=0 pass
	// forcedelete.replaced 0 members  goal <=0 pass
	// forcedelete.rounds 9 rounds  goal >=10 miss by 1
	// forcedelete.lost.writes 0 writes  goal <=0 pass
	// forcedelete.replaced 0 members  goal <=0 pass
	// forcedelete.rounds 1 rounds  goal >=10 miss by 9
	// forcedelete.lost.writes 2 writes  goal <=0 miss by 2
	// forcedelete.replaced 1 members  goal <=0 miss by 1
}
