//go:build real

// Package remedies carries out kstate's remedies on real Kafka.
package remedies
