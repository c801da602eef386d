// Package remedytest helps tests to check and report remedies.
package remedytest
