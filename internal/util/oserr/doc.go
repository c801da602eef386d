// Package oserr recognizes errors of the operating system. On Windows, constants such as syscall.ECONNREFUSED
// exist, but no call returns them.
package oserr
