// Package oserr identifies operating system errors portably. It is needed because Windows defines
// constants such as syscall.ECONNREFUSED but never returns them.
package oserr
