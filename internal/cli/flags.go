package cli

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/config/contexts"
	"kstate/model"
)

// This file has the constructors for flags. Every flag stores its values as validated strings in a
// flagValue, and a command converts them when it reads them, as with invocation.number. That lets
// the environment and saved contexts supply values in the same form as the command line.
//
// A constructor's placeholder stands for the value in the help, like N or FILE. Modifiers such as
// repeated take the result of one constructor:
//
//	repeated(stringFlag("override", "KEY=VALUE", "set a broker config"))

// flags is a list of command-line flags. Flag constructors return lists, so that single flags and
// groups of flags can be combined in the same way.
type flags []*pflag.Flag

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

// unbounded is the maximum for numbers that have no other limit. Broker ids and partition numbers
// must fit into 32 bits.
const unbounded = math.MaxInt32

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

func newFlag(name, usage string, v flagValue) flags {
	return flags{{Name: name, Usage: usage, Value: &v}}
}

// valueOf returns the flagValue of a flag that newFlag has created.
func valueOf(f *pflag.Flag) *flagValue { return f.Value.(*flagValue) }

// boolFlag returns a flag without a value.
func boolFlag(name, usage string) flags {
	check := func(text string) error {
		if text != "true" {
			return errors.New("takes no value")
		}
		return nil
	}
	f := newFlag(name, usage, flagValue{placeholder: boolKind, check: check})
	f[0].NoOptDefVal = "true"
	return f
}

// stringFlag returns a flag that accepts any value except an empty one.
func stringFlag(name, placeholder, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: placeholder, check: acceptAny, complete: cobra.NoFileCompletions})
}

// fileFlag returns a flag for the name of a file.
func fileFlag(name, placeholder, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: placeholder, check: acceptAny, isPath: true})
}

// dirFlag returns a flag for the name of a directory.
func dirFlag(name, placeholder, usage string) flags {
	completeDirs := func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return nil, cobra.ShellCompDirectiveFilterDirs
	}
	return newFlag(name, usage, flagValue{placeholder: placeholder, check: acceptAny, complete: completeDirs})
}

func acceptAny(string) error { return nil }

// choiceFlag returns a flag that accepts one of the choices, in any case. The usage should list them.
func choiceFlag(name, placeholder string, choices []string, usage string) flags {
	check := func(text string) error {
		if !slices.Contains(choices, text) {
			return fmt.Errorf("%s: must be one of %s", text, strings.Join(choices, ", "))
		}
		return nil
	}
	return newFlag(name, usage, flagValue{
		placeholder: placeholder,
		normalize:   strings.ToLower,
		check:       check,
		complete:    cobra.FixedCompletions(choices, cobra.ShellCompDirectiveNoFileComp),
	})
}

// intFlag returns a flag for a whole number from least to most. invocation.number reads it.
func intFlag(name, placeholder string, least, most int, usage string) flags {
	check := func(text string) error {
		n, err := strconv.Atoi(text)
		if err == nil && n >= least && n <= most {
			return nil
		}

		// An unbounded flag mentions its maximum only if the number exceeds it.
		notANumber := err != nil && !errors.Is(err, strconv.ErrRange)
		if most == unbounded && (notANumber || n < least) {
			return fmt.Errorf("%s: must be a whole number of at least %d", text, least)
		}
		return fmt.Errorf("%s: must be a whole number from %d to %d", text, least, most)
	}
	return newFlag(name, usage, flagValue{placeholder: placeholder, check: check, complete: cobra.NoFileCompletions})
}

const (
	megabyte     = 1 << 20
	maxMegabytes = 1 << 20 // one terabyte
)

// megabytesFlag returns a flag for a size in megabytes. invocation.bytes reads it.
func megabytesFlag(name, usage string) flags { return intFlag(name, "MB", 1, maxMegabytes, usage) }

// sizeInBytes returns the value of a megabytesFlag, converted to bytes.
func (inv *invocation) sizeInBytes(name string, fallbackMB int) int64 {
	return int64(inv.number(name, fallbackMB)) * megabyte
}

// brokerListFlag returns a flag for comma-separated broker ids. invocation.brokers reads it.
func brokerListFlag(name, usage string) flags {
	check := func(text string) error {
		ids, err := model.ParseIDs(text, ",")
		if err != nil || len(ids) == 0 || slices.Min(ids) < 0 {
			return fmt.Errorf("%s: must be a non-negative whole number or a comma-separated list of them", text)
		}
		return nil
	}
	return newFlag(name, usage, flagValue{
		placeholder: "BROKER[,...]",
		repeatable:  true,
		normalize:   trimComma,
		check:       check,
		complete:    completeBrokers,
	})
}

// brokers returns the ids in a brokerListFlag, sorted and without duplicates.
func (inv *invocation) brokers(name string) []int32 {
	var all []int32
	for _, text := range inv.flagValues[name] {
		ids, _ := model.ParseIDs(text, ",") // the flag has already checked its value
		all = append(all, ids...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// repeated allows a flag to be given more than once.
func repeated(f flags) flags {
	f[0].Usage += "; may be repeated"
	valueOf(f[0]).repeatable = true
	return f
}

// commaSeparated allows a flag to be repeated, and to have several values with commas between them.
func commaSeparated(f flags) flags {
	f[0].Usage += "; takes a comma-separated list"
	v := valueOf(f[0])
	v.repeatable = true
	v.commaSeparated = true
	return f
}

// withNormalizer makes a flag rewrite its value before checking it.
func withNormalizer(f flags, normalize func(string) string) flags {
	valueOf(f[0]).normalize = normalize
	return f
}

// withCompletion sets the function that completes a flag's values in a shell.
func withCompletion(f flags, complete cobra.CompletionFunc) flags {
	valueOf(f[0]).complete = complete
	return f
}

// trimComma removes the comma that a script's loop may leave at the end of a list. If nothing else
// would remain, it returns the list unchanged, so that the flag's check rejects it.
func trimComma(list string) string {
	trimmed := strings.TrimSuffix(strings.TrimSpace(list), ",")
	if trimmed == "" {
		return list
	}
	return trimmed
}

// trimServerComma is trimComma for a ZooKeeper address, in which a chroot may follow the list. For
// example, "zk1,zk2,/kafka" becomes "zk1,zk2/kafka".
func trimServerComma(address string) string {
	servers, _, _ := strings.Cut(address, "/")
	chroot := address[len(servers):]
	return trimComma(servers) + chroot
}
