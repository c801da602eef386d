// Package client sends requests to a cluster's brokers and to its controller, as Kafka's own tools do.
// A request that changes something is sent at most once. What one node itself knows (its brokers,
// requests, settings and topic ids) is asked at its address, with a timeout of its own (node.go).
//
// Duties of the caller: close a Client.
package client
