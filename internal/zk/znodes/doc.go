// Package znodes has a tree of znodes that is copied on write. A fork costs nothing, and
// each side then copies only the znodes that it changes, with those above them. The lab's
// ZooKeeper and the snapshot of a cluster have such trees.
//
// Duties of the caller:
//   - Change only a node that Edit, Add or Remove has returned, and none after a Fork.
//   - Never modify the bytes of Data: forks share them.
//   - Use a tree from one goroutine at a time. Forks are independent of each other.
package znodes
