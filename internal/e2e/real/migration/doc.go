//go:build real

// Package migration tests kstate during real migrations to KRaft.
package migration
