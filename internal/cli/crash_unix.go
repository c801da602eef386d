//go:build unix

package cli

import (
	"runtime/debug"
	"syscall"
)

// abortOnCrash makes a panic or a lack of memory end in SIGABRT. By default, Go would exit with 2,
// which in kstate means that a problem was found. Core files are disabled, because they would
// contain passwords.
func abortOnCrash() {
	syscall.Setrlimit(syscall.RLIMIT_CORE, &syscall.Rlimit{}) // lowering it can't fail
	debug.SetTraceback("crash")
}
