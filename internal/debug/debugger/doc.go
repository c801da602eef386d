// Package debugger runs an engine step by step. Its loop decides when the next step is
// taken (running, paused, stepping by a grain), keeps the history, sends frames to the
// screen and carries out the operator's commands.
//
// The world around the controller is an Environment. A Lab is one in which the operator can
// also kill brokers, create topics and so on. What happens there comes in through Input,
// from any goroutine.
//
// ForkAt makes a second controller from any record of a history.
//
// Not obvious:
//   - A position counts the steps that were taken, not the inputs. While the controller is
//     paused, inputs still arrive, and the key that the operator presses is still valid.
//   - Inputs come before results: the loop gives the engine all inputs that have arrived
//     before it settles a call. Together with zkwatch, which delivers a watch before any
//     reply that could show the change, this is the order that ZooKeeper guarantees and
//     Kafka relies on.
package debugger
