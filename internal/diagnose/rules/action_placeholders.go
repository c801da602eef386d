package rules

import (
	"strings"

	"kstate/internal/util/shell"
)

// This file defines what a suggested command shows where kstate lacks a value.

// unknownLocation stands for an address or a file that kstate doesn't know. It is harmless if the
// operator leaves it in, because no tool will find anything there.
const unknownLocation = "..."

// A placeholder stands for a value that the operator must supply and that a tool would accept literally.
// Placeholders are printed without quotes, so a shell rejects the command until they are filled in.
const (
	valuePlaceholder       = "<NEW_VALUE>"
	aclPlaceholder         = "<NEW_ACL>"
	adminConfigPlaceholder = "<ADMIN_PROPERTIES>"
	LoginPlaceholder       = "<USER:PASSWORD>" // package cli puts it into a Target's flags
)

// isPlaceholder reports whether the whole of arg is a placeholder.
func isPlaceholder(arg string) bool {
	return arg == valuePlaceholder || arg == aclPlaceholder || arg == adminConfigPlaceholder || arg == LoginPlaceholder
}

// embeddedPlaceholder marks where valuePlaceholder belongs in the middle of an argument, such as one value in a
// JSON config. It is a NUL byte, which no real argument can contain.
const embeddedPlaceholder = "\x00"

// quoteAroundPlaceholders quotes arg for a shell, but leaves its embedded placeholders unquoted:
//
//	'{"retention.ms":"'<NEW_VALUE>'"}'
func quoteAroundPlaceholders(arg string) shell.Arg {
	pieces := strings.Split(arg, embeddedPlaceholder)
	quoted := shell.Quoted(pieces[0])
	for _, piece := range pieces[1:] {
		quoted = shell.Concat(quoted, shell.Unquoted(valuePlaceholder), shell.Quoted(piece))
	}
	return quoted
}
