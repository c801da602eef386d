// Package term protects the terminal while the screen is open. RunInChild leaves a parent process
// behind that restores the terminal after a crash, and GuardOutput keeps other output off the
// screen. It knows nothing of what is drawn.
//
// The caller must call RunInChild first, or GuardOutput catches only what is logged. It must
// Release a Guard, which writes the output that was held back.
package term
