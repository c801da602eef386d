//go:build unix

package cli

import (
	"runtime/debug"
	"syscall"
)

// abortOnCrash lets a panic or a lack of memory end in SIGABRT. Go would exit with 2, which means
// "found a problem". There is no core file: it would have the passwords.
func abortOnCrash() {
	syscall.Setrlimit(syscall.RLIMIT_CORE, &syscall.Rlimit{}) // lowering it can't fail
	debug.SetTraceback("crash")
}
