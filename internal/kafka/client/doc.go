// Package client sends requests to a cluster's brokers and to its controller, as Kafka's own tools do.
// A request that changes something is sent at most once. What one broker itself knows is asked through
// a Node, whose connection lets only reading requests pass (gate.go).
//
// Duties of the caller: close a Client and a Node.
package client
