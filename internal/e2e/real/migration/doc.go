//go:build real

// Package migration tests kstate while real Kafka clusters are migrating to KRaft.
package migration
