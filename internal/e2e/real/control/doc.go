//go:build real

// Package control tests kstate as the controller of real brokers.
package control
