// Package admission predicts whether the API server would admit the next pods of a StatefulSet, while the old pods are
// still running. The operator runs this check before it stops a member.
//
// A dry run covers everything except ResourceQuotas: it counts the new pod in addition to the old one, and reports
// only the first exceeded quota. This package therefore calculates quota usage itself (decision 0013).
package admission
