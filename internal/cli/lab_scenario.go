package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kstate/internal/app"
	"kstate/internal/lab/script"
	"kstate/internal/util/limit"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
)

// A scenario is a script that sets up a situation in the lab, such as a stuck deletion. This file
// loads the built-in scenarios and those in files, for kstate lab and kstate run.

// scenarioOf loads the scenario that the lab's argument names. It returns nil without an argument.
func scenarioOf(inv *invocation) (*script.Scenario, error) {
	if len(inv.args) == 0 {
		return nil, nil
	}
	if len(inv.args) > 1 {
		return nil, inv.usageErrorf("one scenario at a time: leave out %q", inv.args[1])
	}
	for _, f := range []anyFlag{brokersFlag, treeFlag, forkFlag, labDataFlag} {
		if inv.has(f) {
			return nil, inv.usageErrorf("--%s: the scenario already describes its cluster", f.Name())
		}
	}
	return loadScenario(inv, inv.args[0])
}

// loadScenario parses and validates the built-in scenario named arg, or else the file at that path.
func loadScenario(inv *invocation, arg string) (*script.Scenario, error) {
	name := arg
	text, builtIn := script.Text(arg)
	if !builtIn {
		var err error
		text, err = userfile.Read(inv.inputFile(arg), limit.Scenario)
		looksLikePath := strings.ContainsAny(arg, "./\\")
		if errors.Is(err, os.ErrNotExist) && !looksLikePath {
			return nil, inv.usageErrorf("%q is neither a file nor one of the built-in scenarios (%s)", arg, strings.Join(script.Names(), ", "))
		}
		if err != nil {
			return nil, fmt.Errorf("scenario %s: %w", arg, err)
		}
		name = strings.TrimSuffix(filepath.Base(arg), script.Ending)
	}

	scenario, err := script.Parse(name, text)
	if err == nil {
		err = app.CheckScenario(scenario)
	}
	if err != nil {
		return nil, &exitCodeError{code: exitUsage, err: err}
	}
	return scenario, nil
}

// listScenarios prints the name and the goal of each built-in scenario.
func listScenarios(inv *invocation) error {
	width := 0
	for _, name := range script.Names() {
		width = max(width, len(name))
	}

	p := term.NewPrinter(inv.console.out)
	for _, name := range script.Names() {
		scenario, err := script.Shipped(name)
		if err != nil {
			return err
		}
		p.Item(term.Strong.Sprintf("%-*s  ", width, name), term.Plain.Of(scenario.Goal))
	}
	return p.Flush()
}
