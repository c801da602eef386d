// Package textfile reads a small text file however an editor has saved it: in UTF-8 or UTF-16, with
// or without a byte order mark, or in ISO 8859-1, and with any line ends.
//
// It may import the standard library. No error repeats the content, which may be a password.
package textfile
