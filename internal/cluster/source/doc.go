// Package source loads a cluster's state from a live ZooKeeper (Live), a saved tree file (File) or
// ZooKeeper's data directory at a given moment (DataDir). Each is a Source that yields a
// state.Snapshot, including any broker config that the operator supplied. The package also parses
// the times, zxids and ranges that operators specify.
//
// An UnknownError means that the cluster's state couldn't be determined. It makes a command exit with code 3.
package source
