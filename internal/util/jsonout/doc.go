// Package jsonout sets up the encoder for the JSON that kstate prints. A terminal can show all of it
// (model.PrintableJSON), and <, > and & stay as they are, so that commands in it can be copied.
package jsonout
