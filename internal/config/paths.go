package config

import (
	"regexp"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
)

var (
	// providerPath matches a reference to a config provider that has a path, such as ${file:/etc/a:key}.
	providerPath = regexp.MustCompile(`\$\{[^}:]*:[^}]*:[^}:]*\}`)

	// jaasPath matches an option of sasl.jaas.config that names a file, such as keyTab="/etc/a.keytab".
	jaasPath = regexp.MustCompile(`\b(?:keyTab|ticketCache)\s*\\?=\s*\\?["']?[^"']*`)
)

// hasBrokenPath reports whether a line names a file with backslashes that are read as escapes. The
// line's continuations must have been joined.
func hasBrokenPath(line string) bool {
	name, written := splitProperty(line)

	paths := providerPath.FindAllString(written, -1)
	switch {
	case strings.HasSuffix(name, ".location"):
		paths = append(paths, written)
	case strings.HasSuffix(name, "sasl.jaas.config"):
		paths = append(paths, jaasPath.FindAllString(written, -1)...)
	}
	return slices.ContainsFunc(paths, userfile.LosesBackslash)
}

// Broker is like OfFile for the settings of p. In addition, a setting with a broken path gives an
// error that says so, once it is needed.
func (p Process) Broker(source string) *Broker {
	b := OfFile(source, p.Values)
	for name, v := range b.values {
		if p.brokenPaths[name] {
			v.unresolved = userfile.ErrBackslashInPath
			b.values[name] = v
		}
	}
	return b
}
