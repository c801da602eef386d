// Package requesttest compares the requests that a controller sends to brokers with those recorded
// from Kafka's own controller. It uses stub brokers that respond with success and do nothing else.
package requesttest
