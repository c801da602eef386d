// Package spool writes lines of output on a goroutine of its own, so that a terminal that is stopped, a full pipe or a
// hung disk does not hold their author. Lines that do not fit into its memory are left out, and counted.
package spool
