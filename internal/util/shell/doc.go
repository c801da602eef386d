// Package shell quotes the arguments of the commands that kstate prints, so that users' text stays text when such a
// command is pasted.
package shell
