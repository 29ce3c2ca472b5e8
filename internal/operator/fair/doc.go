// Package fair divides the operator's capacity between namespaces. Queue divides the workers of a controller. Slots divides
// a limited number of long operations, such as backups. See docs/decisions/0074-large-fleets.md#priorities-and-limits.
package fair
