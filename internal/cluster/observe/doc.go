// Package observe watches a live cluster through ZooKeeper. An Observer turns znode changes into
// frames for the dashboard and events for kstate watch. It never writes to the cluster itself. In
// admin mode, an Administrator plans changes and writes them once the operator confirms.
//
// The controller's in-memory state can't be read from outside, so package internal/cluster/shadow
// infers it and the dashboard marks it as inferred. The znodes alone are enough to track a topic
// deletion's progress (Deletion) and to detect a stalled or crash-looping controller
// (controllerWatch).
//
// Callers must follow these rules:
//   - Set the connection's gate to ReadOnly, or to Admin in admin mode, and let only the Observer
//     and its Administrator use the connection until Run returns.
//   - Keep receiving from Observer.Frames, because each new frame replaces any unread one.
//   - Return quickly from Options.Recorded and Options.Reported, because they block the Observer's loop.
package observe
