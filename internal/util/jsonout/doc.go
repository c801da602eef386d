// Package jsonout configures the encoder for kstate's JSON output. The output is safe to display in
// a terminal (see text.PrintableJSON). By default, <, > and & are not escaped, so shell commands
// in the output can be copied as they are.
package jsonout
