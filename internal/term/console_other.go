//go:build !windows

package term

// enableEscapes has nothing to do: these terminals always interpret escape sequences.
func enableEscapes(uintptr) bool { return true }
