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
	"kstate/model"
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
	},
		boolFlag("solution", "also run the solution and check that it reaches the goal"),
		jsonFlags(),
		boolFlag("quiet", "don't print the controller's steps"),
		intFlag("seed", "N", 0, unbounded, "random seed for topic ids and replication speed (default 1; 0: random)"))
}

func runScenario(inv *invocation) error {
	if len(inv.args) != 1 {
		return inv.usageErrorf("which scenario? Pass a file, or a name from kstate lab --list")
	}
	s, err := loadScenario(inv, inv.args[0])
	if err != nil {
		return err
	}
	out := bufio.NewWriter(inv.console.out)
	p := &scenarioPrinter{out: out, json: inv.has("json"), quiet: inv.has("quiet")}
	opt := app.LabOptions{Scenario: s, Cluster: lab.Options{Seed: uint64(inv.number("seed", 1))}}
	failed, err := app.PlayScenario(inv.ctx, opt, inv.has("solution"), p)
	p.sum(failed, err)
	if flushErr := out.Flush(); err == nil && flushErr != nil {
		err = flushErr
	}
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", s.Name, err)
	case failed > 0:
		return &exitCodeError{exitError, nil}
	case len(s.Solution) > 0 && !inv.has("solution") && !p.json && !p.quiet:
		inv.notify("that was only the scenario's setup; add --solution to run it to completion")
	}
	return nil
}

// A scenarioPrinter prints a scenario's progress as it runs. It implements app.ScenarioReport.
type scenarioPrinter struct {
	out   io.Writer
	json  bool
	quiet bool
	err   error // the first error when writing; after it, nothing more is written
	steps int
	good  int
}

// scenarioEventJSON is one line of the --json output of kstate run.
type scenarioEventJSON struct {
	Kind  string `json:"kind"` // step, remark, do, expect, say or end
	Grain string `json:"grain,omitempty"`
	Line  int    `json:"line,omitempty"` // in the scenario
	Text  string `json:"text"`
	Holds *bool  `json:"holds,omitempty"`
	Found string `json:"found,omitempty"`
	Steps int    `json:"steps,omitempty"`
}

func (p *scenarioPrinter) put(x scenarioEventJSON, text string) {
	if p.err != nil {
		return
	}
	if p.json {
		data, err := json.Marshal(x)
		if p.err = err; err == nil {
			_, p.err = p.out.Write(append(model.PrintableJSON(data), '\n'))
		}
		return
	}
	_, p.err = fmt.Fprintln(p.out, printableLines(text))
}

// stepIndents are the indentations that show the structure of the steps.
var stepIndents = map[model.Grain]string{model.EventGrain: "  ", model.BatchGrain: "    ", model.TransitionGrain: "      ", model.NoteGrain: "      ", model.IOGrain: "      "}

// Record prints r if it is a controller step or a model.Remarked note. In quiet mode, steps are
// counted but not printed.
func (p *scenarioPrinter) Record(r model.Record) {
	if s := r.Step; s != nil {
		p.steps++
		if !p.quiet {
			text := s.String()
			p.put(scenarioEventJSON{Kind: "step", Grain: s.Grain().String(), Text: text}, stepIndents[s.Grain()]+text)
		}
		return
	}
	if m, ok := r.Input.(*model.Remarked); ok {
		p.put(scenarioEventJSON{Kind: "remark", Text: m.Text}, "! "+m.Text)
	}
}

// Begin prints a scenario line before it runs. It skips expectations, which End prints once the
// result is known.
func (p *scenarioPrinter) Begin(l script.Line) {
	text := l.Do.String()
	switch x := l.Do.(type) {
	case *script.Expect:
	case *script.Say:
		p.put(scenarioEventJSON{Kind: "say", Line: l.Number, Text: x.Text}, "# "+x.Text)
	default:
		p.put(scenarioEventJSON{Kind: "do", Line: l.Number, Text: text}, "> "+text)
	}
}

// End prints the result of an expectation, or the error for any other line that failed.
func (p *scenarioPrinter) End(o script.Outcome) {
	text := o.Line.Do.String()
	if _, expect := o.Line.Do.(*script.Expect); !expect {
		if o.Failed {
			p.put(scenarioEventJSON{Kind: "error", Line: o.Line.Number, Text: text, Found: o.Text}, fmt.Sprintf("FAIL line %d: %s: %s", o.Line.Number, text, o.Text))
		}
		return
	}
	holds := !o.Failed
	x := scenarioEventJSON{Kind: "expect", Line: o.Line.Number, Text: text, Holds: &holds, Found: o.Text}
	if holds {
		p.good++
		p.put(x, "ok   "+text)
		return
	}
	p.put(x, fmt.Sprintf("FAIL line %d: %s: found: %s", o.Line.Number, text, o.Text))
}

// sum prints the summary.
func (p *scenarioPrinter) sum(failed int, err error) {
	text := fmt.Sprintf("checks: %d passed, %d failed; steps: %d", p.good, failed, p.steps)
	if err != nil {
		text += "; not played to its end"
	}
	holds := failed == 0 && err == nil
	p.put(scenarioEventJSON{Kind: "end", Text: text, Holds: &holds, Steps: p.steps}, text)
}

// printableLines replaces control characters, but keeps line breaks.
func printableLines(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = model.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}
