// Package terminal contains end-to-end tests that run kstate in a terminal. They require tmux.
package terminal
