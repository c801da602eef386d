// Package client sends requests to a cluster's brokers and to its controller, as Kafka's own tools do.
// A request that changes something is sent at most once.
//
// Duties of the caller: close a Client.
package client
