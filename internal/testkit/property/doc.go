// Package property runs property-based tests with fixed seeds, so that a new failure points to a
// code change rather than to chance. Pass -rapid.seed N to try other cases.
//
// It is used only by tests.
package property
