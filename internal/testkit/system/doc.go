// Package system has what a test needs to pass on Linux, macOS and Windows alike. A test may skip only for something
// that the system lacks, and must say what.
package system
