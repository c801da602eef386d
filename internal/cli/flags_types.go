package cli

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/model"
)

// This file has a constructor for each type of flag, except for durations. A constructor's placeholder
// stands for the value in the help, like N or FILE.

// boolFlag returns a flag without a value.
func boolFlag(name, usage string) *flagHandle[bool] {
	parse := func(text string) (bool, error) {
		if text != "true" {
			return false, errors.New("takes no value")
		}
		return true, nil
	}
	return newFlag(name, boolKind, usage, parse).withCompletion(nil)
}

// stringFlag returns a flag that accepts any value except an empty one.
func stringFlag(name, placeholder, usage string) *flagHandle[string] {
	return newFlag(name, placeholder, usage, parseText[string])
}

func parseText[T ~string](text string) (T, error) { return T(text), nil }

// fileFlag returns a flag for the name of a file.
func fileFlag(name, placeholder, usage string) *flagHandle[string] {
	f := stringFlag(name, placeholder, usage).withCompletion(nil)
	f.isPath = true
	return f
}

// withNonPathWords names the values of a fileFlag that aren't files, such as "none".
func (f flagHandle[T]) withNonPathWords(words ...string) *flagHandle[T] {
	f.nonPathWords = words
	return &f
}

// dirFlag returns a flag for the name of a directory.
func dirFlag(name, placeholder, usage string) *flagHandle[string] {
	completeDirs := func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return nil, cobra.ShellCompDirectiveFilterDirs
	}
	return stringFlag(name, placeholder, usage).withCompletion(completeDirs)
}

// choiceFlag returns a flag that accepts one of the choices, in any case. The usage should list them.
func choiceFlag(name, placeholder string, choices []string, usage string) *flagHandle[string] {
	return stringFlag(name, placeholder, usage).withChoices(choices...)
}

// oneOf returns a check that accepts only the choices.
func oneOf(choices []string) func(string) error {
	return func(text string) error {
		if !slices.Contains(choices, text) {
			return fmt.Errorf("%s: must be one of %s", text, strings.Join(choices, ", "))
		}
		return nil
	}
}

// unbounded is the maximum for numbers that have no other limit. Broker ids and partition numbers
// must fit into 32 bits.
const unbounded = math.MaxInt32

// intFlag returns a flag for a whole number from least to most.
func intFlag(name, placeholder string, least, most int, usage string) *flagHandle[int] {
	return newFlag(name, placeholder, usage, strconv.Atoi).withCheck(inRange(least, most))
}

// inRange returns a check that accepts the whole numbers from least to most.
func inRange(least, most int) func(string) error {
	return func(text string) error {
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
}

const (
	megabyte     = 1 << 20
	maxMegabytes = 1 << 20 // one terabyte
)

type megabytes int

func (m megabytes) inBytes() int64 { return int64(m) * megabyte }

// megabytesFlag returns a flag for a size in megabytes.
func megabytesFlag(name, usage string) *flagHandle[megabytes] {
	parse := func(text string) (megabytes, error) {
		n, err := strconv.Atoi(text)
		return megabytes(n), err
	}
	return newFlag(name, "MB", usage, parse).withCheck(inRange(1, maxMegabytes))
}

// brokerListFlag returns a flag for comma-separated broker ids. Its value has the ids of all its
// occurrences, sorted and without duplicates.
func brokerListFlag(name, usage string) *flagHandle[[]int32] {
	check := func(text string) error {
		ids, err := model.ParseIDs(text, ",")
		if err != nil || len(ids) == 0 || slices.Min(ids) < 0 {
			return fmt.Errorf("%s: must be a non-negative whole number or a comma-separated list of them", text)
		}
		return nil
	}
	parse := func(values []string) (all []int32) {
		for _, text := range values {
			ids, _ := model.ParseIDs(text, ",") // it has been checked
			all = append(all, ids...)
		}
		slices.Sort(all)
		return slices.Compact(all)
	}

	spec := flagSpec{
		name:        name,
		usage:       usage,
		placeholder: "BROKER[,...]",
		repeatable:  true,
		normalize:   trimComma,
		check:       check,
		complete:    completeBrokers,
	}
	return &flagHandle[[]int32]{flagSpec: spec, parse: parse}
}

// serversFlag returns a flag for the address of a ZooKeeper ensemble.
func serversFlag(name, placeholder, usage string) *flagHandle[string] {
	return stringFlag(name, placeholder, usage).withNormalizer(trimServerComma)
}

// momentFlag returns a flag for a moment in a recording, in a format that source.MomentHelp lists.
func momentFlag(name, usage string) *flagHandle[string] {
	return stringFlag(name, "TIME", usage).withCheck(source.CheckMoment)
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
