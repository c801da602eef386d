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

// envVarName returns the environment variable for a flag, such as KSTATE_READ_RATE for read-rate.
func envVarName(flag string) string {
	return envVarPrefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// flagsFromEnv returns the connection flags that the environment sets. The variable for a
// repeatable flag holds a comma-separated list.
func flagsFromEnv() flagLayer {
	layer := flagLayer{}
	for _, f := range connectionFlags() {
		text := os.Getenv(envVarName(f.Name()))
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
	variable := envVarName("read-only")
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
	knownFlags := []string{"context", "read-only"}
	for _, f := range connectionFlags() {
		knownFlags = append(knownFlags, f.Name())
	}

	for _, entry := range slices.Sorted(slices.Values(os.Environ())) {
		variable, text, _ := strings.Cut(entry, "=")
		suffix, hasPrefix := strings.CutPrefix(variable, envVarPrefix)
		if !hasPrefix || text == "" {
			continue
		}
		if slices.ContainsFunc(knownFlags, func(flag string) bool { return envVarName(flag) == variable }) {
			continue
		}

		// The variable may name a flag that has no variable, or be misspelled.
		flag := strings.ToLower(strings.ReplaceAll(suffix, "_", "-"))
		if inv.accepts(flag) && !slices.Contains(knownFlags, flag) {
			inv.notify(fmt.Sprintf("%s has no effect; pass --%s on the command line", variable, flag))
		} else if closest := closestFlag(flag, knownFlags); closest != "" {
			inv.notify(fmt.Sprintf("%s has no effect; did you mean %s?", variable, envVarName(closest)))
		}
	}
}

// closestFlag returns the likely correction for a misspelled name, or else a similar known name, or "".
func closestFlag(name string, known []string) string {
	if meant := spell.Meant(name, known); meant != "" {
		return meant
	}
	if near := spell.Near(name, known); len(near) > 0 {
		return near[0]
	}
	return ""
}
