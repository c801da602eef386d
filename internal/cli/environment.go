package cli

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/spell"
)

const variablePrefix = "KSTATE_"

// envVarName is the environment variable of a flag.
func envVarName(flag string) string {
	return variablePrefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// flagsFromEnv has the variables that are set. A flag that may be repeated takes a list with commas.
func flagsFromEnv() flagLayer {
	env := flagLayer{}
	for _, f := range connectionFlags() {
		switch text := os.Getenv(envVarName(f.Name)); {
		case text == "":
		case f.Value.(*flagValue).repeatable:
			env[f.Name] = strings.Split(trimComma(text), ",")
		default:
			env[f.Name] = []string{text}
		}
	}
	return env
}

// readOnlyVariable reads KSTATE_READ_ONLY. It holds for every cluster, and false does not open a read-only context.
func (inv *invocation) readOnlyVariable() (bool, error) {
	text := os.Getenv(envVarName("read-only"))
	on, err := strconv.ParseBool(text)
	if err != nil && text != "" {
		return false, inv.usageErrorf("%s must be true or false", envVarName("read-only"))
	}
	return on, nil
}

// warnUnknownVariables warns of those that look as if they were meant for this command. Others with the
// prefix belong to somebody's scripts, or to kstate's tests.
func (inv *invocation) warnUnknownVariables() {
	known := []string{"context", "read-only"}
	for _, f := range connectionFlags() {
		known = append(known, f.Name)
	}
	for _, entry := range slices.Sorted(slices.Values(os.Environ())) {
		variable, text, _ := strings.Cut(entry, "=")
		name, ours := strings.CutPrefix(variable, variablePrefix)
		if !ours || text == "" || slices.ContainsFunc(known, func(flag string) bool { return envVarName(flag) == variable }) {
			continue
		}
		name = strings.ToLower(strings.ReplaceAll(name, "_", "-"))
		if inv.command.Flags().Lookup(name) != nil && !slices.Contains(known, name) {
			inv.notify(fmt.Sprintf("%s has no effect; pass --%s on the command line", variable, name))
		} else if meant := closestFlag(name, known); meant != "" {
			inv.notify(fmt.Sprintf("%s has no effect; did you mean %s?", variable, envVarName(meant)))
		}
	}
}

// closestFlag is the known name of which this one is a slip, or else one that is like it, or "".
func closestFlag(name string, known []string) string {
	if meant := spell.Meant(name, known); meant != "" {
		return meant
	}
	if near := spell.Near(name, known); len(near) > 0 {
		return near[0]
	}
	return ""
}
