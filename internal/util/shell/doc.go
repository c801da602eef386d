// Package shell builds the commands that kstate prints. It quotes their arguments, so that the shell treats
// user-supplied text literally when a command is pasted.
//
// A command that other code extends or examines is an [Args]. Nothing parses a printed command.
package shell
