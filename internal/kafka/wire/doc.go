// Package wire speaks Kafka's protocol for the controller. It has two halves:
//
//   - Channels send the controller's requests (LeaderAndIsr, UpdateMetadata, StopReplica)
//     to the brokers, in order and without loss. The answers come back as inputs.
//   - A Server accepts requests from brokers and clients. What is for the controller
//     becomes an input, and the controller's reply is sent back. What any broker can
//     answer is answered from a frozen view of the cluster, or passed on to a broker
//     (Relay). Without a view, such a request closes the connection.
//
// It decides nothing. The simulated brokers (internal/lab/broker) don't import it, so
// that both do not make the same mistakes.
//
// Duties of the caller:
//   - OnInput must return soon. It must not wait for the goroutine that calls
//     Channels.Link, Channels.Close or Server.Close: these wait for a running OnInput
//     call.
//   - Do not change requests, steps and views after they were handed in.
//   - Pass on each Reply once. A reply is dropped if its client has gone.
//
// Not obvious: kmsg writes two fields in the header of StopReplica version 4 in the wrong
// order, so this package writes them itself. So does internal/lab/broker, on its own.
package wire
