package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/command"
)

// This file asks the operator to confirm a write, and reads the answer.

// printQuestion prints the confirmation prompt, and leaves the cursor at its end.
func printQuestion(p *term.Printer, plan *command.Plan) {
	const (
		beforeAnswer = "Type "
		cancelHint   = "Anything else cancels: "
	)
	answer := plan.Asks()
	afterAnswer := " to write this change."
	if plan.Erases || onlyDeletes(plan) {
		afterAnswer = " to write this deletion."
	}
	p.Prompt(term.Plain.Of(beforeAnswer), term.Heading.Of(answer), term.Plain.Of(afterAnswer))

	// Break the line if the typed answer wouldn't fit at its end.
	widthOnceTyped := len(beforeAnswer + answer + afterAnswer + " " + cancelHint + answer)
	if p.OnTerminal() && widthOnceTyped >= screenColumns {
		p.Line()
	} else {
		p.Prompt(term.Plain.Of(" "))
	}
	p.Prompt(term.Plain.Of(cancelHint))
}

// onlyDeletes reports whether a plan does nothing but delete znodes.
func onlyDeletes(plan *command.Plan) bool {
	isOtherWrite := func(w command.PlannedWrite) bool { return w.Op.Kind.Writes() && w.Op.Kind != model.OpDelete }
	return len(plan.Writes) > 0 && !slices.ContainsFunc(plan.Writes, isOtherWrite)
}

// prompt prints a question and returns the line that the operator types. It returns an error after
// Ctrl-C, although the read itself can't be stopped.
func (inv *invocation) prompt(out io.Writer, writeQuestion func(*term.Printer)) (string, error) {
	if f, ok := inv.console.in.(*os.File); ok && !term.IsTerminal(f) {
		return "", inv.usageErrorf("cannot ask for confirmation because standard input is not a terminal; pass --yes to skip the prompt")
	}
	p := term.NewPrinter(out)
	writeQuestion(p)
	if err := p.Flush(); err != nil {
		return "", err
	}

	lines := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(inv.console.in).ReadString('\n') // empty after an error
		lines <- line
	}()
	var answer string
	select {
	case answer = <-lines:
		inv.statusLine.Answered()
	case <-inv.ctx.Done():
	}

	// An interruption overrides whatever was typed.
	if inv.ctx.Err() != nil {
		fmt.Fprintln(out)
		return "", source.Tag(errInterrupted, errors.New("interrupted: nothing was written"))
	}
	if answer == "" {
		return "", errors.New("not confirmed: nothing was written")
	}
	return answer, nil
}
