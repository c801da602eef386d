package cli

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kstate/model"
)

// This file has a constructor for each type of flag, except for durations. A constructor's placeholder
// stands for the value in the help, like N or FILE.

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

// unbounded is the maximum for numbers that have no other limit. Broker ids and partition numbers
// must fit into 32 bits.
const unbounded = math.MaxInt32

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
