// Package requesttest compares the requests that a controller sends to brokers with those recorded from
// Kafka's own controller. Its brokers only answer.
package requesttest
