// Package server implements an embedded, standalone ZooKeeper server. It has two layers.
//
// A Store holds the znodes, sessions and watches under a single lock. It needs no network, and is
// used directly by tests, by the simulator and for loading tree files.
//
// A Server exposes a Store through ZooKeeper's client protocol, over loopback sockets or in-memory
// connections (see Server.Dial). Kafka brokers, zkCli and any other client can connect to it. It
// behaves like a standalone ZooKeeper 3.8.4, and deliberate differences are noted in comments.
//
// The tree is kept in memory. A store created with Open also writes a transaction log, so that a
// lab can be stopped and restarted.
//
// Callers must follow these rules:
//   - Never modify a byte slice that is passed to or returned by the store, because the tree shares it.
//   - Watchers, the OnTxn hook and the Now function are called with the store's lock held. They
//     must return promptly and must not call the store.
//   - The Intercept hook is called without the lock and must be safe for concurrent use.
//   - When using a Store without a Server, call ExpireDue, because sessions won't expire on their own.
package server
