package jaas

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// An Entry is a JAAS login module and its options.
type Entry struct {
	Module  string // the class, such as org.apache.kafka.common.security.plain.PlainLoginModule
	Options map[string]string
	Origin  string // where it is written, for messages
}

// String returns only the module's class name, because the options may contain passwords.
func (e Entry) String() string { return e.Module }

// GoString returns the same text as String, so that %#v doesn't print passwords.
func (e Entry) GoString() string { return e.Module }

// Is reports whether the login module has the given class name, regardless of its Java package.
func (e Entry) Is(class string) bool { return strings.HasSuffix("."+e.Module, "."+class) }

// On reports whether option is set to "true", ignoring case.
func (e Entry) On(option string) bool { return strings.EqualFold(e.Options[option], "true") }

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
	f, p := File{}, parser{rest: tokens}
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

type parser struct {
	rest []token
	line int // of the last token that was taken
}

// takeWord takes the next token, unless that is a sign.
func (p *parser) takeWord() (text string, ok bool) {
	if len(p.rest) == 0 || p.rest[0].isPunctuation() {
		return "", false
	}
	return p.take(), true
}

// accept takes the next token if it is this sign.
func (p *parser) accept(sign string) bool {
	return len(p.rest) > 0 && p.rest[0].is(sign) && p.take() == sign
}

func (p *parser) take() string {
	t := p.rest[0]
	p.rest, p.line = p.rest[1:], t.line
	return t.text
}

func (p *parser) parseSection(f File, file string) error {
	p.line = p.rest[0].line
	name, ok := p.takeWord()
	if !ok || !p.accept("{") {
		return errors.New("a section must begin here, such as Client {")
	}
	if _, twice := f[name]; twice {
		return fmt.Errorf("the section %s appears twice", name)
	}
	f[name] = nil
	for !p.accept("}") {
		if len(p.rest) == 0 {
			return fmt.Errorf("the section %s does not end with };", name)
		}
		e, err := p.parseEntry(fmt.Sprintf("section %s of %s", name, file))
		if err != nil {
			return err
		}
		f[name] = append(f[name], e)
	}
	p.accept(";")
	return nil
}

var controlFlags = []string{"required", "requisite", "sufficient", "optional"}

func (p *parser) parseEntry(origin string) (Entry, error) {
	module, ok := p.takeWord()
	if !ok {
		return Entry{}, errors.New(`it is not CLASS required KEY="VALUE" ... ;`)
	}
	if flag, _ := p.takeWord(); !slices.Contains(controlFlags, strings.ToLower(flag)) {
		return Entry{}, errors.New("after the class there must be a flag (required, requisite, sufficient or optional)")
	}
	e := Entry{Module: module, Options: map[string]string{}, Origin: origin}
	for !p.accept(";") {
		if len(p.rest) == 0 || p.rest[0].is("}") {
			return Entry{}, errors.New("the semicolon after the last option is missing")
		}
		key, hasKey := p.takeWord()
		assigned := p.accept("=")
		value, hasValue := p.takeWord()
		if !hasKey || !assigned || !hasValue {
			return Entry{}, fmt.Errorf(`option %d is not KEY="VALUE"`, len(e.Options)+1)
		}
		e.Options[key] = value
	}
	return e, nil
}
