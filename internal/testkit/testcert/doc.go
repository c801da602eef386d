// Package testcert creates a certificate authority and certificates for tests.
//
// It is used only by tests and imports only the standard library.
package testcert
