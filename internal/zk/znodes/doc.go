// Package znodes implements a copy-on-write tree of znodes. Forking a Tree takes constant time, and
// each fork then copies only the Nodes that it modifies and their ancestors. The lab's ZooKeeper
// server and cluster snapshots both store their znodes in a Tree.
//
// Callers must follow these rules:
//   - Modify only a node returned by Edit, Make, Add or Remove, and only until the next Fork.
//   - Never modify the bytes of Node.Data, because forks share them.
//   - Use each tree from one goroutine at a time. Different forks may be used concurrently.
package znodes
