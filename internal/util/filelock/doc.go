// Package filelock provides advisory file locks. The operating system releases them when the
// process exits, even after a crash.
//
// Callers must release a lock with this package's [Close], [Remove] or [Rename] rather than with
// the file's own Close method.
package filelock
