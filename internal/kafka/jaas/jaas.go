package jaas

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
)

// An Entry is a JAAS login module and its options.
type Entry struct {
	Module  string // the class, such as org.apache.kafka.common.security.plain.PlainLoginModule
	Options map[string]string
	Origin  string // where it is written, for messages

	brokenPaths []string // the pathOptions whose backslashes were read as escapes
}

// pathOptions are the options of a login module that name a file.
var pathOptions = []string{"keyTab", "ticketCache"}

// String returns only the module's class name, because the options may contain passwords.
func (e Entry) String() string { return e.Module }

// GoString returns the same text as String, so that %#v doesn't print passwords.
func (e Entry) GoString() string { return e.Module }

// Is reports whether the login module has the given class name, regardless of its Java package.
func (e Entry) Is(class string) bool { return strings.HasSuffix("."+e.Module, "."+class) }

// On reports whether option is set to "true", ignoring case.
func (e Entry) On(option string) bool { return strings.EqualFold(e.Options[option], "true") }

// Check returns an error if the value of any of the options was not read as it was meant. Call it for
// the options that are used.
func (e Entry) Check(options ...string) error {
	for _, option := range options {
		if slices.Contains(e.brokenPaths, option) {
			return fmt.Errorf("option %s: %w", option, userfile.ErrBackslashInPath)
		}
		if err := userfile.CheckValue(option + e.Options[option]); err != nil {
			return fmt.Errorf("option %s: %w", option, err)
		}
	}
	return nil
}

// ParseEntry parses the value of sasl.jaas.config, which consists of a class name, a control flag,
// key="value" options and a final semicolon. Kafka: JaasConfig.
func ParseEntry(text, origin string) (Entry, error) {
	tokens, _, err := scan(text)
	if err != nil {
		return Entry{}, err
	}

	p := parser{rest: tokens}
	e, err := p.parseEntry(origin)
	if err == nil && len(p.rest) > 0 {
		err = errors.New("there is something after the first semicolon: give only one login module")
	}
	return e, err
}

// A File holds a JAAS file's login modules, keyed by section name.
type File map[string][]Entry

// ParseFile parses the text of a JAAS file, using properties to expand ${NAME} references in option
// values. The name argument is used only for Entry.Origin. ParseFile corresponds to Java's
// ConfigFile class.
func ParseFile(text, name string, properties Properties) (File, error) {
	tokens, line, err := scan(text)
	if err != nil {
		return nil, fmt.Errorf("line %d: %w", line, err)
	}

	f := File{}
	p := parser{rest: tokens}
	for len(p.rest) > 0 {
		if err := p.parseSection(f, name); err != nil {
			return nil, fmt.Errorf("line %d: %w", p.line, err)
		}
	}

	for _, entries := range f {
		for _, e := range entries {
			for option, value := range e.Options {
				e.Options[option] = properties.expand(value)
			}
		}
	}
	return f, nil
}

// A parser reads the tokens of a JAAS configuration. A file is a list of named sections, and a
// section is a list of entries. An entry has a class, a control flag and options:
//
//	Client {
//		org.apache.zookeeper.server.auth.DigestLoginModule required
//		username="ann" password="secret";
//	};
type parser struct {
	rest []token // the tokens that have not been consumed
	last token   // the token that was consumed last
	line int     // the line to report in an error, usually that of the last consumed token
}

// parseSection consumes one section and adds it to f. There must be at least one token left.
func (p *parser) parseSection(f File, fileName string) error {
	p.line = p.rest[0].line
	name, ok := p.takeWord()
	if !ok || !p.accept("{") {
		return errors.New("a section must begin here, such as Client {")
	}
	if _, duplicate := f[name]; duplicate {
		return fmt.Errorf("the section %s appears twice", name)
	}

	f[name] = nil // the section exists even if it has no entries
	for !p.accept("}") {
		if len(p.rest) == 0 {
			return fmt.Errorf("the section %s does not end with };", name)
		}
		e, err := p.parseEntry(fmt.Sprintf("section %s of %s", name, fileName))
		if err != nil {
			return err
		}
		f[name] = append(f[name], e)
	}
	p.accept(";") // optional
	return nil
}

var controlFlags = []string{"required", "requisite", "sufficient", "optional"}

// parseEntry consumes one entry, including its final semicolon.
func (p *parser) parseEntry(origin string) (Entry, error) {
	module, ok := p.takeWord()
	if !ok {
		return Entry{}, errors.New(`it is not CLASS required KEY="VALUE" ... ;`)
	}
	flag, _ := p.takeWord()
	if !slices.Contains(controlFlags, strings.ToLower(flag)) {
		return Entry{}, errors.New("after the class there must be a flag (required, requisite, sufficient or optional)")
	}

	e := Entry{Module: module, Options: map[string]string{}, Origin: origin}
	for !p.accept(";") {
		if len(p.rest) == 0 || p.rest[0].is("}") {
			return Entry{}, errors.New("the semicolon after the last option is missing")
		}

		key, hasKey := p.takeWord()
		hasEquals := p.accept("=")
		value, hasValue := p.takeWord()
		if !hasKey || !hasEquals || !hasValue {
			return Entry{}, fmt.Errorf(`option %d is not KEY="VALUE"`, len(e.Options)+1)
		}
		e.Options[key] = value

		if slices.Contains(pathOptions, key) && userfile.LosesBackslash(p.last.written) {
			e.brokenPaths = append(e.brokenPaths, key)
		}
	}
	return e, nil
}

// takeWord consumes and returns the next token if it is a word or a quoted string.
func (p *parser) takeWord() (text string, ok bool) {
	if len(p.rest) == 0 || p.rest[0].isPunctuation() {
		return "", false
	}
	return p.take(), true
}

// accept consumes the next token if it is the given punctuation, and reports whether it was.
func (p *parser) accept(symbol string) bool {
	if len(p.rest) == 0 || !p.rest[0].is(symbol) {
		return false
	}
	p.take()
	return true
}

// take consumes the next token, which must exist, and returns its text.
func (p *parser) take() string {
	t := p.rest[0]
	p.rest = p.rest[1:]
	p.last = t
	p.line = t.line
	return t.text
}
