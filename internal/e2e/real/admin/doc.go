//go:build real

// Package admin tests on real Kafka how kstate observes and changes a cluster beside Kafka's own controller.
package admin
