package shell

import (
	"slices"
	"strings"
)

// An Arg is one argument of a command. It holds both the value that the program receives and the text that
// stands for it on a command line, so that no caller has to parse that text.
type Arg struct {
	value string
	text  string
}

// Literal returns an argument that is quoted only if it needs to be.
func Literal(value string) Arg { return Arg{value, Word(value)} }

// Quoted returns an argument that is always quoted.
func Quoted(value string) Arg { return Arg{value, Quote(value)} }

// Unquoted returns an argument that the shell is meant to interpret, such as a glob pattern. It is not safe
// for a user's text.
func Unquoted(text string) Arg { return Arg{text, text} }

// Concat returns a single argument made of parts that each keep their own quoting, as in key='a value'.
func Concat(parts ...Arg) Arg {
	var whole Arg
	for _, part := range parts {
		whole.value += part.value
		whole.text += part.text
	}
	return whole
}

// Value returns the argument as the program receives it.
func (a Arg) Value() string { return a.value }

// String returns the argument as it is typed in a shell.
func (a Arg) String() string { return a.text }

// Args is a command, or a part of one.
type Args []Arg

// Literals returns a [Literal] for each of the values.
func Literals(values ...string) Args {
	var args Args
	for _, value := range values {
		args = append(args, Literal(value))
	}
	return args
}

// Option returns a flag, such as "--topic", followed by its value.
func Option(flag string, value Arg) Args { return Args{Literal(flag), value} }

// Values returns the arguments as the program receives them.
func (args Args) Values() []string {
	values := make([]string, len(args))
	for i, arg := range args {
		values[i] = arg.value
	}
	return values
}

// StartsWith reports whether the first arguments have the given values.
func (args Args) StartsWith(values ...string) bool {
	if len(args) < len(values) {
		return false
	}
	return slices.Equal(args[:len(values)].Values(), values)
}

// String returns the arguments as they are typed in a shell.
func (args Args) String() string {
	texts := make([]string, len(args))
	for i, arg := range args {
		texts[i] = arg.text
	}
	return strings.Join(texts, " ")
}

// MarshalText encodes the arguments as they are typed in a shell.
func (args Args) MarshalText() ([]byte, error) { return []byte(args.String()), nil }

// UnmarshalText keeps a command line in one piece. The result prints as it did before it was encoded, but
// its separate arguments are not recovered.
func (args *Args) UnmarshalText(line []byte) error {
	*args = nil
	if len(line) > 0 {
		*args = Args{Unquoted(string(line))}
	}
	return nil
}
