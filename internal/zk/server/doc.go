// Package server is an embedded ZooKeeper server. It is a single server, not an
// ensemble. It has two layers.
//
// Store holds the znodes, sessions and watches, behind one lock. It needs no sockets:
// tests, the simulator and tree files use it directly.
//
// Server makes a Store available through ZooKeeper's client protocol, on loopback sockets
// or on in-memory connections (Dial). Kafka brokers, zkCli and any other client can
// connect. It behaves like a standalone ZooKeeper 3.8.4; where it differs on purpose, a
// comment says so.
//
// It is not a database: the tree lives in memory. Open also writes a log, so that a lab
// can be stopped and started again.
//
// Duties of the caller:
//   - Never modify byte slices that you pass in or get back: the tree uses them, too.
//   - The store calls a Watcher, the OnTxn hook and the Now function while it holds its
//     lock. They must return at once and must not call the store.
//   - Many goroutines call the Intercept hook, without the lock.
//   - Without a Server, no session expires by itself: call ExpireDue.
package server
