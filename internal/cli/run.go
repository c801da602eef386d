package cli

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
)

var (
	solutionFlag = boolFlag("solution", "also run the solution and check that it reaches the goal")
	quietFlag    = boolFlag("quiet", "don't print the controller's steps")

	scenarioSeedFlag = seedFlag.withDefault(1).
				withUsage("random seed for topic ids and replication speed (default {default}; 0: random)")
)

func runCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "run SCENARIO",
		ValidArgsFunction: completeScenarios,
		Short:             "Run a scenario in the lab and print its steps",
		Long:              `Each line is an action (>), a controller step, a fault (!) or a check (ok, FAIL). Without --solution, only the scenario's setup runs and the goal is not checked. To list the built-in scenarios, run kstate lab --list. To write your own, see docs/scenarios.md.`,
		Annotations: exitCodeHelp{
			exitOK:    "all checks passed",
			exitError: "a check failed",
			exitUsage: "the scenario is invalid",
		}.annotations(),
		Example: `  kstate run --solution deletion-dead-broker
  kstate run --quiet my-scenario.kstate`,
		RunE: handler(runScenario),
	}, solutionFlag, jsonFlags, quietFlag, scenarioSeedFlag)
}

func runScenario(inv *invocation) error {
	if len(inv.args) != 1 {
		return inv.usageErrorf("which scenario? Pass a file, or a name from kstate lab --list")
	}
	scenario, err := loadScenario(inv, inv.args[0])
	if err != nil {
		return err
	}

	out := bufio.NewWriter(inv.console.out)
	p := &scenarioPrinter{out: out, json: inv.has(jsonFlag), quiet: inv.has(quietFlag)}
	opt := app.LabOptions{Scenario: scenario, Cluster: lab.Options{Seed: uint64(inv.get(scenarioSeedFlag))}}
	failedChecks, err := app.PlayScenario(inv.ctx, opt, inv.has(solutionFlag), p)
	p.printSummary(failedChecks, err)
	if flushErr := out.Flush(); err == nil {
		err = flushErr
	}
	if err != nil {
		return fmt.Errorf("%s: %w", scenario.Name, err)
	}
	if failedChecks > 0 {
		return &exitCodeError{code: exitError}
	}

	skippedSolution := len(scenario.Solution) > 0 && !inv.has(solutionFlag)
	if skippedSolution && !p.json && !p.quiet {
		inv.notify("that was only the scenario's setup; add --solution to run it to completion")
	}
	return nil
}

// A scenarioPrinter prints a scenario's progress as it runs. It implements app.ScenarioReport.
type scenarioPrinter struct {
	out   io.Writer
	json  bool
	quiet bool

	err          error // the first write error, after which nothing more is written
	steps        int
	passedChecks int
}

// scenarioEventJSON is one line of the --json output of kstate run.
type scenarioEventJSON struct {
	Kind  string `json:"kind"` // step, remark, do, expect, say, error or end
	Grain string `json:"grain,omitempty"`
	Line  int    `json:"line,omitempty"` // the line number in the scenario
	Text  string `json:"text"`
	Holds *bool  `json:"holds,omitempty"`
	Found string `json:"found,omitempty"`
	Steps int    `json:"steps,omitempty"`
}

// stepIndents indents each kind of step, to show which event and batch it belongs to.
var stepIndents = map[model.Grain]string{
	model.EventGrain:      "  ",
	model.BatchGrain:      "    ",
	model.TransitionGrain: "      ",
	model.NoteGrain:       "      ",
	model.IOGrain:         "      ",
}

// Record prints r if it is a controller step or a model.Remarked note. In quiet mode, steps are
// counted but not printed.
func (p *scenarioPrinter) Record(r history.Record) {
	if step := r.Step; step != nil {
		p.steps++
		if !p.quiet {
			event := scenarioEventJSON{Kind: "step", Grain: step.Grain().String(), Text: step.String()}
			p.print(event, stepIndents[step.Grain()]+event.Text)
		}
		return
	}

	if remark, ok := r.Input.(*model.Remarked); ok {
		p.print(scenarioEventJSON{Kind: "remark", Text: remark.Text}, "! "+remark.Text)
	}
}

// Begin prints a scenario line before it runs.
func (p *scenarioPrinter) Begin(line script.Line) {
	switch action := line.Do.(type) {
	case *script.Expect:
		// End prints an expectation, once its result is known.
	case *script.Say:
		p.print(scenarioEventJSON{Kind: "say", Line: line.Number, Text: action.Text}, "# "+action.Text)
	default:
		description := action.String()
		p.print(scenarioEventJSON{Kind: "do", Line: line.Number, Text: description}, "> "+description)
	}
}

// End prints the result of an expectation, or the error for any other line that failed.
func (p *scenarioPrinter) End(outcome script.Outcome) {
	number := outcome.Line.Number
	description := outcome.Line.Do.String()

	if _, isExpectation := outcome.Line.Do.(*script.Expect); !isExpectation {
		if outcome.Failed {
			event := scenarioEventJSON{Kind: "error", Line: number, Text: description, Found: outcome.Text}
			p.print(event, fmt.Sprintf("FAIL line %d: %s: %s", number, description, outcome.Text))
		}
		return
	}

	holds := !outcome.Failed
	event := scenarioEventJSON{Kind: "expect", Line: number, Text: description, Holds: &holds, Found: outcome.Text}
	if holds {
		p.passedChecks++
		p.print(event, "ok   "+description)
	} else {
		p.print(event, fmt.Sprintf("FAIL line %d: %s: found: %s", number, description, outcome.Text))
	}
}

// printSummary prints the last line. playErr is the error that ended the scenario early, if any.
func (p *scenarioPrinter) printSummary(failedChecks int, playErr error) {
	summary := fmt.Sprintf("checks: %d passed, %d failed; steps: %d", p.passedChecks, failedChecks, p.steps)
	if playErr != nil {
		summary += "; not played to its end"
	}
	holds := failedChecks == 0 && playErr == nil
	p.print(scenarioEventJSON{Kind: "end", Text: summary, Holds: &holds, Steps: p.steps}, summary)
}

// print writes one line: the event with --json, and otherwise the message.
func (p *scenarioPrinter) print(event scenarioEventJSON, message string) {
	if p.err != nil {
		return
	}
	if !p.json {
		_, p.err = fmt.Fprintln(p.out, printableLines(message))
		return
	}

	data, err := json.Marshal(event)
	if err != nil {
		p.err = err
		return
	}
	_, p.err = p.out.Write(append(text.PrintableJSON(data), '\n'))
}

// printableLines replaces control characters, but keeps line breaks.
func printableLines(message string) string {
	lines := strings.Split(message, "\n")
	for i := range lines {
		lines[i] = text.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}
