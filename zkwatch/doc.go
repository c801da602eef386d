// Package zkwatch is a ZooKeeper client for running or observing a Kafka controller. It manages
// sessions and watches, reads large trees quickly and checks every write against a policy. It
// contains no controller logic and returns znode data undecoded.
//
// [Dial] returns a [Conn], which keeps a session open and can be used in three ways:
//   - [Conn.Do] executes a batch of operations (a [model.Call]). Like Kafka's own client, it
//     pipelines requests, fences writes with the controller epoch and retries after a lost
//     connection. Watch events and session changes are delivered to Options.OnInput in the form
//     that package kstate/engine accepts.
//   - [Conn.Walk] and [Conn.ReadTree] read whole subtrees once.
//   - [Conn.Mirror] reads subtrees and then streams their changes, for callers that only observe a cluster.
//
// Every write must be allowed by the connection's [Gate]. The default gate is [ReadOnly]. To allow
// writes, set Options.Gate to [Controller], [Brokerless], [Admin] or [Lab].
//
// # Rules for callers
//
//   - The callbacks OnInput, OnState, OnReadOnly, OnAnonymous, OnResend, OnProgress and Log may run
//     on the connection's goroutines or on the caller's. They must return promptly, must not call Conn
//     methods and must not acquire a lock that is held while calling a Conn method.
//   - If OnInput is set, call [Conn.Proceed] after the controller has handled a SessionExpired
//     input. No new session is opened until then.
//   - Use separate Conns for a [Mirror] and for a controller's watches. ZooKeeper 3.6 to 3.8 lose a
//     persistent watch if the same path also has a one-shot watch.
//   - Pass paths as Kafka sees them, without the chroot. The package adds and strips the chroot itself.
//
// # Implementation
//
// The package is built on go-zookeeper, with a wrapper (link) between the client and the socket
// that inspects every frame. The wrapper blocks writes that the gate doesn't allow, validates the
// server's frames before go-zookeeper decodes them and restores watches immediately after a
// reconnect. It also adds three operations that go-zookeeper lacks: multiRead, addWatch and SASL
// authentication.
//
// A Conn has one session at a time (session.go), and a session has one link at a time (link.go).
// Walk, Mirror and the batched reads of Do send their reads through a bulkReader (bulk.go).
//
// The package may import only model, model/znode, four packages of internal/util (cow, oserr,
// progress and text), go-zookeeper/zk and the standard library.
package zkwatch
