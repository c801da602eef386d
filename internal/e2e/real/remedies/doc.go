//go:build real

// Package remedies tests the remedies that kstate suggests by applying them to real Kafka clusters.
package remedies
