//go:build !unix

package cli

import "runtime/debug"

// abortOnCrash lets a panic or a lack of memory end in an exception of Windows. Go would exit with 2,
// which means "found a problem".
func abortOnCrash() { debug.SetTraceback("wer") }
