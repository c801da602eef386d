package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/model"
)

// flags is a list of command-line flags. Flag constructors return lists, so that single flags and
// groups of flags can be combined in the same way.
type flags []*pflag.Flag

// A flagValue implements pflag.Value. It validates and collects the values passed for one flag.
type flagValue struct {
	placeholder    string // its name in the help, such as N or FILE
	check          func(string) error
	complete       cobra.CompletionFunc // nil to complete file names
	repeatable     bool
	isPath         bool                // it names a file
	nonPathWords   []string            // values that name no file, although path is set
	normalize      func(string) string // may be nil
	commaSeparated bool                // commas separate several values
	unit           timeUnit            // of a duration
	values         []string
}

// boolKind is the kind of a flag without a value. pflag requires this name.
const boolKind = "bool"

// unbounded is the limit for numbers that have no other limit. Ids and partitions
// must fit into 32 bits.
const unbounded = math.MaxInt32

func (v *flagValue) Type() string   { return v.placeholder }
func (v *flagValue) String() string { return strings.Join(v.values, ",") }

// Set validates text and appends it to the flag's values. Its error messages, such as "needs a
// value", are meant to be printed after the flag's name.
func (v *flagValue) Set(text string) error {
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
	for _, one := range values {
		if err := v.check(one); err != nil {
			return err
		}
	}
	v.values = append(v.values, values...)
	return nil
}

func newFlag(name, usage string, v flagValue) flags {
	return flags{{Name: name, Usage: usage, Value: &v}}
}

// boolFlag is a flag without a value.
func boolFlag(name, usage string) flags {
	f := newFlag(name, usage, flagValue{placeholder: boolKind, check: func(text string) error {
		if text != "true" {
			return errors.New("takes no value")
		}
		return nil
	}})
	f[0].NoOptDefVal = "true"
	return f
}

func acceptAny(string) error { return nil }

// stringFlag is a flag with any value except an empty one.
func stringFlag(name, kind, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: kind, check: acceptAny, complete: cobra.NoFileCompletions})
}

// fileFlag is a flag for the name of a file.
func fileFlag(name, kind, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: kind, check: acceptAny, isPath: true})
}

// dirFlag is a flag for the name of a directory.
func dirFlag(name, kind, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: kind, check: acceptAny, complete: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return nil, cobra.ShellCompDirectiveFilterDirs
	}})
}

// choiceFlag is a flag that accepts only certain words, in upper or lower case. Its usage should name them.
func choiceFlag(name, kind string, words []string, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: kind, normalize: strings.ToLower, complete: cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp),
		check: func(text string) error {
			if !slices.Contains(words, text) {
				return fmt.Errorf("%s: must be one of %s", text, strings.Join(words, ", "))
			}
			return nil
		}})
}

// intFlag is a flag for a number from least to most.
func intFlag(name, kind string, least, most int, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: kind, complete: cobra.NoFileCompletions, check: func(text string) error {
		n, err := strconv.Atoi(text)
		switch {
		case err == nil && n >= least && n <= most:
			return nil
		case most == unbounded && (n < least || err != nil && !errors.Is(err, strconv.ErrRange)):
			return fmt.Errorf("%s: must be a whole number of at least %d", text, least)
		}
		return fmt.Errorf("%s: must be a whole number from %d to %d", text, least, most)
	}})
}

// repeated allows a flag to be given more than once.
func repeated(f flags) flags {
	f[0].Usage += "; may be repeated"
	f[0].Value.(*flagValue).repeatable = true
	return f
}

// commaSeparated allows a flag to be repeated, and to have several values with commas between them.
func commaSeparated(f flags) flags {
	v := f[0].Value.(*flagValue)
	v.repeatable, v.commaSeparated = true, true
	f[0].Usage += "; takes a comma-separated list"
	return f
}

// withNormalizer rewrites a flag's value before it is checked.
func withNormalizer(f flags, normalize func(string) string) flags {
	f[0].Value.(*flagValue).normalize = normalize
	return f
}

// trimComma removes the comma that a script's loop leaves at the end of a list. A lone comma stays, and is refused.
func trimComma(list string) string {
	return cmp.Or(strings.TrimSuffix(strings.TrimSpace(list), ","), list)
}

// trimServerComma is trimComma for a ZooKeeper address, where the chroot follows the list.
func trimServerComma(address string) string {
	servers, _, _ := strings.Cut(address, "/")
	return trimComma(servers) + address[len(servers):]
}

// withCompletion adds completion to a flag's values.
func withCompletion(f flags, complete cobra.CompletionFunc) flags {
	f[0].Value.(*flagValue).complete = complete
	return f
}

// brokerListFlag is a flag for brokers with commas between them. invocation.brokers reads it.
func brokerListFlag(name, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: "BROKER[,...]", repeatable: true, normalize: trimComma, complete: completeBrokers, check: func(text string) error {
		if ids, err := model.ParseIDs(text, ","); err != nil || len(ids) == 0 || slices.Min(ids) < 0 {
			return fmt.Errorf("%s: must be a non-negative whole number or a comma-separated list of them", text)
		}
		return nil
	}})
}

// brokers are the values of a brokerListFlag, sorted and each once.
func (inv *invocation) brokers(name string) (ids []int32) {
	for _, text := range inv.flagValues[name] {
		some, _ := model.ParseIDs(text, ",") // the flag has already checked its value
		ids = append(ids, some...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
