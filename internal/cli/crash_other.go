//go:build !unix

package cli

import "runtime/debug"

// abortOnCrash makes a panic or a lack of memory end in a Windows exception. By default, Go would
// exit with 2, which in kstate means that a problem was found.
func abortOnCrash() { debug.SetTraceback("wer") }
