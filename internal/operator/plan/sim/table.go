package sim

import "fmt"

// table numbers values that are too large for a State, or not comparable. Numbers begin at 1.
type table[N uint8 | uint16, T any] struct {
	numbers map[any]N
	values  []T
}

// add returns the number of the value with this comparable key.
func (t *table[N, T]) add(key any, value T) N {
	if t.numbers == nil {
		t.numbers = map[any]N{}
	}

	if t.numbers[key] == 0 {
		t.values = append(t.values, value)
		t.numbers[key] = N(len(t.values))
	}
	if t.numbers[key] == 0 {
		panic(fmt.Sprintf("the model has too many values of %T", value))
	}
	return t.numbers[key]
}

// get returns the zero value for number 0.
func (t *table[N, T]) get(number N) (value T) {
	if number == 0 {
		return value
	}
	return t.values[number-1]
}
