// Package terminal tests the whole program in a terminal. It needs tmux.
package terminal
