package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// Each flag is declared once, as a package-level handle that has its name, type, help and default:
//
//	var brokersFlag = intFlag("brokers", "N", 0, maxBrokers, "brokers to start (default {default})").withDefault(3)
//
// A command lists its handles in withFlags, and reads them with inv.get(brokersFlag) and
// inv.has(brokersFlag). Where commands differ in a flag's help or default, methods such as withUsage
// derive a variant and leave the original unchanged.
//
// Values are stored by name, so a flag and its variants all read the same ones. The default always
// comes from the handle that is read. Shared code can therefore read a flag whichever variant the
// running command lists, and even if it lists none.

// A flagHandle declares a flag whose value has the type T. flags_types.go has the constructors.
type flagHandle[T any] struct {
	flagSpec

	// parse converts one or more values, in the order given. They have been checked already.
	parse func(values []string) T

	byDefault  T  // the zero value, unless withDefault sets it
	onTerminal *T // replaces byDefault if the output is a terminal; may be nil
}

// A flagSpec is the part of a flag's declaration that doesn't depend on its type.
type flagSpec struct {
	name string

	// How the flag appears in the help and in a shell.
	usage       string
	usageSuffix string // says how values are written, whatever the usage
	placeholder string // boolKind for a flag without a value
	isHidden    bool
	complete    cobra.CompletionFunc // nil to complete file names

	// How a value is validated.
	normalize      func(string) string // may be nil
	check          func(string) error
	repeatable     bool
	commaSeparated bool

	// A saved context needs to know which values are paths, to make them absolute.
	isPath       bool
	nonPathWords []string // the exceptions, such as "none"
}

// anyFlag is a flagHandle of any type.
type anyFlag interface {
	flagGroup
	Name() string
	spec() *flagSpec
	help() string
}

// sameFlag reports whether a and b are variants of one flag.
func sameFlag(a, b anyFlag) bool { return a.Name() == b.Name() }

// newFlag returns a flag that accepts whatever parse accepts.
func newFlag[T any](name, placeholder, usage string, parse func(string) (T, error)) *flagHandle[T] {
	check := func(text string) error {
		_, err := parse(text)
		return err
	}
	parseLast := func(values []string) T {
		value, _ := parse(values[len(values)-1]) // it has been checked
		return value
	}

	spec := flagSpec{
		name:        name,
		placeholder: placeholder,
		usage:       usage,
		check:       check,
		complete:    cobra.NoFileCompletions,
	}
	return &flagHandle[T]{flagSpec: spec, parse: parseLast}
}

// Name returns the flag's name, without dashes.
func (f *flagHandle[T]) Name() string { return f.name }

func (f *flagHandle[T]) spec() *flagSpec { return &f.flagSpec }

// help returns the flag's description, with its defaults in place of {default} and {terminal default}.
func (f *flagHandle[T]) help() string {
	text := f.usage + f.usageSuffix
	if strings.Contains(text, "{default}") { // most flags have nothing to format, and all are built at each start
		text = strings.ReplaceAll(text, "{default}", formatDefault(f.byDefault))
	}
	if f.onTerminal != nil {
		text = strings.ReplaceAll(text, "{terminal default}", formatDefault(*f.onTerminal))
	}
	return text
}

func formatDefault(value any) string {
	if d, ok := value.(time.Duration); ok {
		return shortDuration(d)
	}
	return fmt.Sprint(value)
}

// The methods below derive a variant of a flag. They have value receivers, so they change only a copy.

func (f flagHandle[T]) withUsage(usage string) *flagHandle[T] {
	f.usage = usage
	return &f
}

func (f flagHandle[T]) withPlaceholder(placeholder string) *flagHandle[T] {
	f.placeholder = placeholder
	return &f
}

func (f flagHandle[T]) withDefault(value T) *flagHandle[T] {
	f.byDefault = value
	return &f
}

// withTerminalDefault gives the flag another default for output that goes to a terminal.
func (f flagHandle[T]) withTerminalDefault(value T) *flagHandle[T] {
	f.onTerminal = &value
	return &f
}

// withNormalizer makes the flag rewrite a value before checking it.
func (f flagHandle[T]) withNormalizer(normalize func(string) string) *flagHandle[T] {
	f.normalize = normalize
	return &f
}

// withCheck replaces the flag's validation. check must reject whatever the flag can't parse.
func (f flagHandle[T]) withCheck(check func(string) error) *flagHandle[T] {
	f.check = check
	return &f
}

// withChoices makes the flag accept only one of the choices, in any case. The usage should list them.
func (f flagHandle[T]) withChoices(choices ...string) *flagHandle[T] {
	f.normalize = strings.ToLower
	f.check = oneOf(choices)
	f.complete = cobra.FixedCompletions(choices, cobra.ShellCompDirectiveNoFileComp)
	return &f
}

// withCompletion sets the function that completes the flag's values in a shell.
func (f flagHandle[T]) withCompletion(complete cobra.CompletionFunc) *flagHandle[T] {
	f.complete = complete
	return &f
}

// hidden leaves the flag out of the help.
func (f flagHandle[T]) hidden() *flagHandle[T] {
	f.isHidden = true
	return &f
}

// repeated returns a variant of f that may be given more than once, and whose value is the list.
func repeated[T any](f *flagHandle[T]) *flagHandle[[]T] {
	parseEach := func(values []string) (list []T) {
		for _, text := range values {
			list = append(list, f.parse([]string{text}))
		}
		return list
	}

	variant := &flagHandle[[]T]{flagSpec: f.flagSpec, parse: parseEach}
	variant.repeatable = true
	variant.usageSuffix += "; may be repeated"
	return variant
}

// commaSeparated is like repeated, but also allows several values with commas between them.
func commaSeparated[T any](f *flagHandle[T]) *flagHandle[[]T] {
	variant := repeated(f)
	variant.commaSeparated = true
	variant.usageSuffix = f.usageSuffix + "; takes a comma-separated list"
	return variant
}
