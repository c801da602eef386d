// Package shell quotes arguments in the commands that kstate prints, so that the shell treats
// user-supplied text literally when a command is pasted.
package shell
