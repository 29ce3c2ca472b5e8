package activity

import (
	"iter"

	"github.com/quorate/quorate/internal/lib/load"
)

const (
	// maxRows limits the rows of a table below its top level.
	maxRows = 512
	// minShare is the share of a table's total, in any of the seven figures, with which a row is kept. So at most 140 rows are.
	minShare = 1.0 / 20
)

// name identifies a row. Names form a tree, such as the prefixes of keys.
type name[N any] interface {
	comparable
	// level is 0 for a name without a parent, and at most maxLevel.
	level() int
	// parent has the next lower level.
	parent() N
}

// table finds the hierarchical heavy hitters among any number of names, in bounded memory. When it is full, it adds the rows with little
// load to their parents. So no load is lost, and load that is spread over many names shows at their common ancestor.
type table[N name[N]] struct {
	levels [maxLevel + 1]map[N]*load.Figures
	total  load.Figures
	// rows counts those below the top level.
	rows int
}

// add counts load for a name.
func (t *table[N]) add(n N, figures load.Figures) {
	t.total.Add(figures)
	t.addToRow(n.level(), n, figures)

	if t.rows > maxRows {
		for level := maxLevel; level > 0 && t.rows > maxRows/2; level-- {
			t.fold(level)
		}
	}
}

func (t *table[N]) addToRow(level int, n N, figures load.Figures) {
	if row := t.levels[level][n]; row != nil {
		row.Add(figures)
		return
	}

	if t.levels[level] == nil {
		t.levels[level] = map[N]*load.Figures{}
	}
	t.levels[level][n] = new(figures)
	if level > 0 {
		t.rows++
	}
}

// fold adds the rows of a level that have little load to their parents.
func (t *table[N]) fold(level int) {
	for n, row := range t.levels[level] {
		if !row.HasShareOf(t.total, minShare) {
			t.addToRow(level-1, n.parent(), *row)
			delete(t.levels[level], n)
			t.rows--
		}
	}
}

// all returns the rows in no particular order.
func (t *table[N]) all() iter.Seq2[N, load.Figures] {
	return func(yield func(N, load.Figures) bool) {
		for _, level := range t.levels {
			for n, row := range level {
				if !yield(n, *row) {
					return
				}
			}
		}
	}
}

// merge adds all rows of other.
func (t *table[N]) merge(other *table[N]) {
	for n, figures := range other.all() {
		t.add(n, figures)
	}
}
