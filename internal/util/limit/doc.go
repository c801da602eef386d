// Package limit defines size limits for all user-supplied input. Each limit is well above what a
// real cluster needs but low enough that oversized input is rejected quickly. The limits are
// documented in docs/dev/formats.md, and a test keeps the two in sync.
//
// The package may import only the standard library.
package limit
