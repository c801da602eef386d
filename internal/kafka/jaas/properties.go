package jaas

import (
	"os"
	"os/user"
	"regexp"
	"strings"
)

// Properties holds Java system properties, keyed by name.
type Properties map[string]string

// ParseOptions extracts the -DNAME=VALUE properties from a string of JVM options. If a name is
// repeated, the last value wins. Values can't contain spaces because Kafka's scripts split
// KAFKA_OPTS at every space.
func ParseOptions(options string) Properties {
	p := Properties{}
	for word := range strings.FieldsSeq(options) {
		if property, ok := strings.CutPrefix(strings.Trim(word, `"'`), "-D"); ok {
			name, value, _ := strings.Cut(property, "=")
			p[name] = strings.Trim(value, `"'`)
		}
	}
	return p
}

// Off reports whether the named property is explicitly set to "false". It is meant for properties
// that default to true.
func (p Properties) Off(name string) bool { return strings.EqualFold(p[name], "false") }

// FileName returns the JAAS file path set by java.security.auth.login.config, or "" if there is none.
func (p Properties) FileName() string {
	// A second equals sign, as in -Djava.security.auth.login.config==FILE, means "only this file".
	name := strings.TrimPrefix(p["java.security.auth.login.config"], "=")
	return Path(p.expand(name))
}

// Path returns the file path for name, which may be a plain path or a file: URL.
func Path(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "file://"), "file:")
}

// propertyReference matches a reference such as ${user.home}.
var propertyReference = regexp.MustCompile(`\$\{[^}]+\}`)

// expand replaces each ${NAME} in text with the property's value. It leaves references to unknown
// properties as they are. Java: PropertyExpander.
func (p Properties) expand(text string) string {
	return propertyReference.ReplaceAllStringFunc(text, func(reference string) string {
		name := reference[len("${") : len(reference)-len("}")]
		if value, ok := p.lookup(name); ok {
			return value
		}
		return reference
	})
}

// lookup returns a property's value. It also knows a few properties that the JVM sets by itself.
func (p Properties) lookup(name string) (string, bool) {
	if value, ok := p[name]; ok {
		return value, true
	}

	switch name {
	case "/", "file.separator":
		return string(os.PathSeparator), true
	case "user.home":
		home, err := os.UserHomeDir()
		return home, err == nil
	case "user.name":
		if u, err := user.Current(); err == nil {
			return u.Username, true
		}
	}
	return "", false
}
