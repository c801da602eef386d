package cli

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/spell"
)

const envVarPrefix = "KSTATE_"

// envVarName returns the environment variable for a flag, such as KSTATE_READ_RATE for --read-rate.
func envVarName(f anyFlag) string {
	return envVarPrefix + strings.ToUpper(strings.ReplaceAll(f.Name(), "-", "_"))
}

// flagsFromEnv returns the connection flags that the environment sets. The variable for a
// repeatable flag holds a comma-separated list.
func flagsFromEnv() flagLayer {
	layer := flagLayer{}
	for _, f := range connectionFlags {
		text := os.Getenv(envVarName(f))
		if text == "" {
			continue
		}

		if f.spec().repeatable {
			layer[f.Name()] = strings.Split(trimComma(text), ",")
		} else {
			layer[f.Name()] = []string{text}
		}
	}
	return layer
}

// parseReadOnlyEnv returns the value of KSTATE_READ_ONLY. True applies to every cluster, whereas
// false doesn't make a read-only context writable.
func (inv *invocation) parseReadOnlyEnv() (bool, error) {
	variable := envVarName(readOnlyFlag)
	text := os.Getenv(variable)
	if text == "" {
		return false, nil
	}

	on, err := strconv.ParseBool(text)
	if err != nil {
		return false, inv.usageErrorf("%s must be true or false", variable)
	}
	return on, nil
}

// warnUnknownVariables warns about KSTATE_ variables that have no effect but seem to be meant for
// this command. Others with that prefix may belong to the user's scripts or to kstate's tests.
func (inv *invocation) warnUnknownVariables() {
	known := joinFlags(contextFlag, readOnlyFlag, connectionFlags)

	for _, entry := range slices.Sorted(slices.Values(os.Environ())) {
		variable, text, _ := strings.Cut(entry, "=")
		suffix, hasPrefix := strings.CutPrefix(variable, envVarPrefix)
		if !hasPrefix || text == "" {
			continue
		}
		if slices.ContainsFunc(known, func(f anyFlag) bool { return envVarName(f) == variable }) {
			continue
		}

		// The variable may name a flag that has no variable, or be misspelled.
		name := strings.ToLower(strings.ReplaceAll(suffix, "_", "-"))
		if usesFlagNamed(inv.command, name) && known.find(name) == nil {
			inv.notify(fmt.Sprintf("%s has no effect; pass --%s on the command line", variable, name))
		} else if closest := closestFlag(name, known); closest != nil {
			inv.notify(fmt.Sprintf("%s has no effect; did you mean %s?", variable, envVarName(closest)))
		}
	}
}

// closestFlag returns the likely correction for a misspelled name, or else a flag with a similar name, or nil.
func closestFlag(name string, known flags) anyFlag {
	var names []string
	for _, f := range known {
		names = append(names, f.Name())
	}

	if meant := spell.Meant(name, names); meant != "" {
		return known.find(meant)
	}
	if near := spell.Near(name, names); len(near) > 0 {
		return known.find(near[0])
	}
	return nil
}
