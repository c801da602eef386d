package jaas

import (
	"os"
	"os/user"
	"regexp"
	"strings"
)

// Properties are Java's system properties.
type Properties map[string]string

// ParseOptions finds the -DNAME=VALUE among the options of a JVM. The last value of a name counts.
// Kafka's scripts split KAFKA_OPTS at every space, so a value has none.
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

// Off tells whether a property that is on by default is false.
func (p Properties) Off(name string) bool { return strings.EqualFold(p[name], "false") }

// FileName is the JAAS file that the properties name, or "".
func (p Properties) FileName() string {
	name := strings.TrimPrefix(p["java.security.auth.login.config"], "=") // == means "only this file"
	return Path(p.expand(name))
}

// Path is the file that a path or a URL with file: names.
func Path(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "file://"), "file:")
}

var reference = regexp.MustCompile(`\$\{[^}]+\}`)

// expand replaces ${NAME}, and leaves alone what it doesn't know. Java: PropertyExpander.
func (p Properties) expand(text string) string {
	return reference.ReplaceAllStringFunc(text, func(whole string) string {
		if value, ok := p.lookup(whole[2 : len(whole)-1]); ok {
			return value
		}
		return whole
	})
}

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
