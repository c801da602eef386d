//go:build real

// Package realtest has what the tests of kstate on real Kafka share: clients that produce and consume,
// logins, kstate as the controller, and an operator who follows remedies.
package realtest
