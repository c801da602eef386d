package cli

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"kstate/internal/config/contexts"
)

// This file connects flags to pflag, which parses the command line. Values are stored as validated
// strings, so the environment and saved contexts can supply them in the same form.

// A flagValue implements pflag.Value. It validates and collects the values passed for one flag of
// one command.
type flagValue struct {
	*flagSpec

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
// would have stored them. A boolean flag that is false has no value.
func parseFlagValues(spec *flagSpec, values contexts.Values) ([]string, error) {
	scratch := flagValue{flagSpec: spec}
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

// newPFlags returns the flags in pflag's form. The results collect values, so commands can't share them.
func newPFlags(groups ...flagGroup) (list []*pflag.Flag) {
	for _, f := range joinFlags(groups...) {
		spec := f.spec()
		pf := &pflag.Flag{Name: spec.name, Usage: f.help(), Hidden: spec.isHidden, Value: &flagValue{flagSpec: spec}}
		if spec.placeholder == boolKind {
			pf.NoOptDefVal = "true"
		}
		list = append(list, pf)
	}
	return list
}

// valueOf returns the flagValue of a flag that newPFlags has created.
func valueOf(f *pflag.Flag) *flagValue { return f.Value.(*flagValue) }
