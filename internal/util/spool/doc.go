// Package spool writes lines of output on a background goroutine so that a paused terminal, a full pipe or a
// hung disk doesn't block the caller. Lines that don't fit in the buffer are dropped and counted.
package spool
