package term

import "golang.org/x/sys/windows"

const keyboardDevice = "CONIN$"

// enableEscapes asks the console to interpret escape sequences and reports whether it will. The
// classic console doesn't do so by default.
func enableEscapes(fd uintptr) bool {
	console := windows.Handle(fd)
	var mode uint32
	if err := windows.GetConsoleMode(console, &mode); err != nil {
		return false
	}
	return windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}
