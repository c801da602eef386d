package cli

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/config/contexts"
)

// This file connects flags to pflag, which parses the command line. Values are stored as validated
// strings, so the environment and saved contexts can supply them in the same form.

// A flagValue implements pflag.Value. It validates and collects the values passed for one flag.
type flagValue struct {
	placeholder string               // boolKind for a flag without a value
	complete    cobra.CompletionFunc // nil to complete file names

	// How a value is parsed.
	normalize      func(string) string // may be nil
	check          func(string) error
	repeatable     bool
	commaSeparated bool
	unit           timeUnit // only for a duration

	// A saved context needs to know which values are paths, to make them absolute.
	isPath       bool
	nonPathWords []string // the exceptions, such as "none"

	// isUnused marks a flag that the command takes only because other commands need it; see addUnusedFlags.
	isUnused bool

	values []string
}

// boolKind is the placeholder of a flag without a value. pflag requires this name.
const boolKind = "bool"

func (v *flagValue) Type() string   { return v.placeholder }
func (v *flagValue) String() string { return strings.Join(v.values, ",") }

// Set validates text and appends it to the flag's values. Its error messages, such as "needs a
// value", are meant to be printed after the flag's name.
func (v *flagValue) Set(text string) error {
	// If the value is missing, the parser passes the next flag instead.
	if v.placeholder != boolKind && (text == "" || strings.HasPrefix(text, "--")) {
		return errors.New("needs a value: " + v.placeholder)
	}

	if v.normalize != nil {
		text = v.normalize(text)
	}
	values := []string{text}
	if v.commaSeparated {
		values = strings.Split(trimComma(text), ",")
		for i := range values {
			values[i] = strings.TrimSpace(values[i])
		}
	}

	for _, value := range values {
		if err := v.check(value); err != nil {
			return err
		}
	}
	v.values = append(v.values, values...)
	return nil
}

// parseFlagValues validates values from a context or a variable, and returns them as the parser
// would have stored them. A boolean flag that is false has no value. f itself is not changed.
func parseFlagValues(f *pflag.Flag, values contexts.Values) ([]string, error) {
	scratch := *valueOf(f)
	scratch.values = nil
	if len(values) > 1 && !scratch.repeatable {
		return nil, errors.New("takes only one value")
	}

	for _, text := range values {
		if scratch.placeholder == boolKind {
			on, err := strconv.ParseBool(text)
			if err != nil {
				return nil, errors.New("must be true or false")
			}
			if !on {
				continue
			}
			text = "true"
		}
		if err := scratch.Set(text); err != nil {
			return nil, err
		}
	}
	return scratch.values, nil
}

// valueOf returns the flagValue of a flag that newFlag has created.
func valueOf(f *pflag.Flag) *flagValue { return f.Value.(*flagValue) }
