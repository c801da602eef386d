//go:build real

// Package incidents tests kstate's diagnosis of incidents on real Kafka clusters, both live and
// from their logs.
package incidents
