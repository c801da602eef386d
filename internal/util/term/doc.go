// Package term is what the screen and the plain commands need of a terminal.
//
// Printer prints a command's answer: in colour and wrapped on a terminal, and as plain lines
// anywhere else. It escapes every text, so callers need not. They must Flush it. The colours (Inks)
// and signs are also those of the screen.
//
// A StatusLine says what a command is doing while it is silent. The caller must Close it.
//
// RunInChild leaves a parent process behind that restores the terminal after a crash of the screen,
// and GuardOutput keeps other output off it. The caller must call RunInChild first, or GuardOutput
// catches only what is logged. It must Release a Guard, which writes the output that was held back.
package term
