// Package debugger runs a controller engine one step at a time. Its main type is Session, whose loop decides
// when to take the next step (depending on whether the controller is running, paused or being stepped),
// records the history, publishes frames for the UI and executes the operator's commands.
//
// An Environment provides the controller's ZooKeeper and brokers. A Lab is an Environment in which
// the operator can also kill brokers, create topics and so on. Changes in the environment are
// delivered through Session.Input, which may be called from any goroutine.
//
// ForkAt creates a second controller from any record in a history, and Replay runs a journal
// through a new engine.
//
// Two details are easy to miss:
//   - A session's position counts steps, not inputs. Inputs keep arriving while the controller is
//     paused, but they don't invalidate a command that refers to the displayed position.
//   - Inputs are delivered before results. The loop passes all queued inputs to the engine before
//     the result of a ZooKeeper call, and zkwatch delivers a watch event before any response that
//     could reflect the change. Together they preserve the ordering that ZooKeeper guarantees and
//     Kafka relies on.
package debugger
