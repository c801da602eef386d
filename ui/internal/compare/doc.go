// Package compare lists how a copy in the lab differs from what has become of its original, the
// differences that matter most first. It draws nothing.
package compare
