//go:build real

// Package control tests kstate as the controller of a real Kafka cluster.
package control
