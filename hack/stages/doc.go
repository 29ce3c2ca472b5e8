// Command stages runs the make targets of a list, some of them side by side, and ends them all when one fails.
//
//	stages [-wait] [-serial] hack/make/test.stages [STAGE...]
//
// Before each stage it says what the stage does and how long it took the last time on this machine; at the end, what each took
// and which tests were flaky. A stage whose files are listed does not run again on the same ones, unless it is named. Only one runs in a checkout at a time: -wait waits for the other.
//
// Stages that are named run one at a time, and so do all with -serial or on a machine with less than 12 GiB of memory.
package main
