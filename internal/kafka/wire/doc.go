// Package wire implements the controller's side of the Kafka protocol. It has two halves:
//
//   - Channels sends the controller's requests (LeaderAndIsr, UpdateMetadata and StopReplica) to the brokers,
//     in order and without loss. The responses are delivered to the controller as inputs.
//   - A Server accepts requests from brokers and clients. It delivers requests for the controller
//     as inputs and sends back the controller's replies. A request that any broker could handle is
//     served from a frozen view of the cluster or forwarded to a broker (see Relay). If no view is
//     available, the server closes the connection instead.
//
// The package contains no controller logic. The simulated brokers in internal/lab/broker
// deliberately don't import it, so that the two sides can't share a protocol bug.
//
// Callers must follow these rules:
//   - OnInput must return promptly. It must not wait for a goroutine that calls Channels.Link, Channels.Close
//     or Server.Close, because those methods wait for a running OnInput call to finish.
//   - Requests, steps and views must not be modified after they are passed to this package.
//   - Each model.Reply must be passed to Server.Reply once. It is dropped if the client has
//     disconnected.
//
// The kmsg library writes two of the leading fields of StopReplica version 4 in the wrong order, so
// this package encodes them itself. Package internal/lab/broker has its own workaround.
package wire
