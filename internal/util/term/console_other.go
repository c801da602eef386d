//go:build !windows

package term

const keyboardDevice = "/dev/tty"

// enableEscapes has nothing to do: these terminals always interpret escape sequences.
func enableEscapes(uintptr) bool { return true }
