// Package client sends requests to a Kafka cluster's brokers and controller, as Kafka's
// command-line tools do.
//
// A Client finds the controller and sends it admin requests. It retries a request that changes the
// cluster only if the request certainly wasn't executed. A Node queries a single broker over
// connections that allow only read-only requests (see gate.go).
//
// The caller must close each Client and Node.
package client
