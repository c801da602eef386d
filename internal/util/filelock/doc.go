// Package filelock has advisory locks on files. The system releases them when the process ends, however it ends.
//
// Duties of the caller: end a lock with Close of this package, not with the file's own.
package filelock
