// Package zkwatch is the connection to ZooKeeper. It keeps a session open, carries out the
// controller's calls (with many requests in flight, fenced, and repeated as Kafka's client
// does), and turns watches and session changes into inputs. It can also mirror a cluster's
// tree, for the modes that only look. Every write must pass its gate.
//
// The package doesn't know what a controller does, and doesn't decode znodes. It uses
// go-zookeeper as its client, and puts a wrapper (link) between that and the socket, which
// sees every frame. The wrapper refuses writes that the gate doesn't allow, checks what the
// server sends before go-zookeeper decodes it, and re-arms watches first thing after a
// reconnect. It also adds three operations that go-zookeeper lacks: multiRead, addWatch and SASL.
//
// It may import model, internal/util/cow, internal/util/oserr, internal/util/progress, go-zookeeper/zk and the standard library.
//
// What the caller must do:
//   - The callbacks OnInput, OnState, OnReadOnly, OnAnonymous, OnResend, OnProgress and Log run on
//     goroutines of the connection, or on the caller's own. They must return at once, must not call the Conn,
//     and must not take a lock that is held during a call of the Conn.
//   - If OnInput is set, call Proceed once the controller has handled the SessionExpired
//     input. No new session is opened before that.
//   - Use one Conn for a Mirror and another for a controller's watches: ZooKeeper 3.6 to
//     3.8 lose a persistent watch if there is a one-shot watch on the same path.
//   - Use Kafka's paths. This package adds and removes the chroot.
package zkwatch
