//go:build real

// Package admin tests how kstate observes and changes a real Kafka cluster that is running its own
// controller.
package admin
