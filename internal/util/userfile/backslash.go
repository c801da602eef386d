package userfile

import (
	"errors"
	"regexp"
)

// ErrBackslashInPath is the error for a path such as C:\Users\bob in a file whose format has escapes.
var ErrBackslashInPath = errors.New("a backslash in this file begins an escape, so the path has lost its backslashes. " +
	"Write / instead, as in C:/kafka/certs")

var (
	// intendedEscape matches a doubled backslash, and an escape such as \u00e4.
	intendedEscape = regexp.MustCompile(`\\\\|\\u[[:xdigit:]]{4}`)

	// backslashBeforeName matches the start of a file's name after a backslash. It leaves out the
	// punctuation that Java itself escapes, as in C\:.
	backslashBeforeName = regexp.MustCompile(`\\[\pL\pN._]`)
)

// LosesBackslash reports whether a path, as it is written in a properties or JAAS file, has a
// backslash that is meant as a separator but is read as an escape.
func LosesBackslash(written string) bool {
	return backslashBeforeName.MatchString(intendedEscape.ReplaceAllString(written, "/"))
}
