package term

import "golang.org/x/sys/windows"

const keyboardDevice = "CONIN$"

// enableEscapes reports whether a terminal interprets escape sequences. The classic console does so only on request.
func enableEscapes(fd uintptr) bool {
	console := windows.Handle(fd)
	var mode uint32
	if err := windows.GetConsoleMode(console, &mode); err != nil {
		return false
	}
	return windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}
