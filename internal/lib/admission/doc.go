// Package admission finds out whether the API server would accept the next pods of a StatefulSet, while
// the old ones still run. The operator and `kubectl quorate restart` ask it before they stop a member.
//
// A dry run answers for everything but ResourceQuotas. It counts the new pod in addition to the old one,
// and names only the first quota that is full. So quotas are calculated here (decision 0054).
package admission
