//go:build real

// Package incidents tests what kstate says of incidents on real Kafka, live and from the logs.
package incidents
