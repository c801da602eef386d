// Package term provides terminal support for the dashboard and for commands that print plain output.
//
// A [Printer] writes a command's output, with colour and word wrapping on a terminal and as plain
// lines elsewhere. It escapes control characters, so callers don't have to, and it must be flushed
// after use. The dashboard uses the same colours ([Inks]) and symbols.
//
// A [StatusLine] shows a command's progress while the command is printing nothing. It must be
// closed after use.
//
// [RunInChild] reruns the program in a child process so that the parent can restore the terminal if
// the dashboard crashes. [GuardOutput] keeps stray output from corrupting the dashboard. Call
// RunInChild first, or GuardOutput will capture only the standard logger's output. Call
// [Guard.Release] afterwards to print the captured output.
package term
