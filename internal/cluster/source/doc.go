// Package source opens a cluster: a live one, a tree file, or ZooKeeper's data directory at a moment.
// Each gives a state.Snapshot, with the settings that the operator has given.
// It also reads the moments and ranges that an operator names.
//
// An UnknownError means that there is no answer, and ends a command with exit code 3.
package source
