//go:build real

// Package realtest provides shared helpers for testing kstate on real Kafka. They produce and
// consume records, set up authentication, run kstate as the controller and apply remedies as an
// operator would.
package realtest
