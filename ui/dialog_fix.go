package ui

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file implements the f key, which fixes the selected problem.
//
// A problem is a model.Concern, and each of its fixes is a remedy that kstate suggests. A remedy reaches the operator
// in one of three ways, in order of preference: the dashboard sends its commands (Remedy.Act), it is copied to the
// clipboard as a shell command, or the Why view explains how to carry it out by hand.

// fixableConcern returns the problem that f would fix, or nil if there is none with a remedy. That is the problem explained
// in the Why view, the one selected in the Home view, or else the worst one that affects the selected row.
func (d *dashboard) fixableConcern() *model.Concern {
	f := d.frame
	subject := d.chosen()

	if explanation := d.why.explanation(f); explanation != nil && d.view == &d.why {
		if concern := concernOfExplanation(explanation); concern.Fix != nil {
			return concern
		}
	}

	if d.view == &d.home {
		concern := d.home.selectedConcern(f)
		if concern == nil || len(concern.Fix) > 0 {
			return concern
		}
		// It has no remedy of its own, but its cause may have one.
		return facts.OwnFixes(f.Attention, concern, concern.About)
	}

	concern := facts.FixesFor(f.Attention, subject)
	if concern == nil && d.showsInspect() {
		// Inspect narrates the same subject as the Step view, and its sentences offer the fix for that subject.
		return facts.FixesFor(f.Attention, d.graphs.chosen(f))
	}
	return concern
}

// concernOfExplanation returns a concern that has the tested remedies of the causes that the Why view shows, without
// duplicates and with the least harmful first.
func concernOfExplanation(e *model.Explanation) *model.Concern {
	concern := &model.Concern{Text: e.Answer, About: e.Subject}
	for i := range min(len(e.Causes), panes.MaxCausesShown) {
		for _, remedy := range e.Causes[i].Fix {
			isListed := slices.ContainsFunc(concern.Fix, func(fix model.Fix) bool { return fix.ID() == remedy.ID() })
			if !isListed {
				concern.Fix = append(concern.Fix, model.Fix{Remedy: remedy, Tried: true})
			}
		}
	}

	slices.SortStableFunc(concern.Fix, func(a, b model.Fix) int { return model.LeastHarmFirst(a.Remedy, b.Remedy) })
	return concern
}

// cannotFix returns why f is disabled, or "" if there is something to fix.
func cannotFix(d *dashboard) string {
	if d.frame.Past == nil && facts.IsStale(d.frame) {
		return staleReason
	}
	if d.fixableConcern() != nil {
		return ""
	}

	attention := d.frame.Attention
	if attention == nil || attention.Unknown != "" {
		return "the cluster's health is unknown"
	}

	// Look for a problem that has no remedy. With nothing selected, any problem counts.
	subject := d.subjectToChange()
	for concern := range attention.All {
		if subject.Kind != model.NoSubject && !facts.IsAbout(concern, subject) {
			continue
		}
		if attention.Trying {
			return "kstate is still testing fixes"
		}
		return "no known fix; press w for details"
	}

	if len(attention.Concerns) > 0 {
		return "nothing to fix for " + words.SubjectName(subject)
	}
	return "nothing to fix"
}

// fix handles the f key. It opens the menu of remedies only if there is something to choose or to read first.
func (d *dashboard) fix() {
	concern := d.fixableConcern()
	first := &concern.Fix[0]

	canRunOrCopy := func(fix model.Fix) bool { return cannotAct(d, fix.Act) == "" || d.commandLine(&fix.Remedy) != "" }
	if !slices.ContainsFunc(concern.Fix, canRunOrCopy) {
		d.explainFix(concern, first)
		return
	}

	// If the only remedy is a single command that has a preview dialog, go straight to that dialog.
	hasCaveats := first.If != "" || first.Price != "" || first.Else != nil
	if len(concern.Fix) == 1 && !hasCaveats && len(first.Act) == 1 && cannotAct(d, first.Act) == "" {
		if preview := previewDialogFor(d, first.Act[0]); preview != nil {
			d.applyOutcome(outcome{open: preview})
			return
		}
	}

	d.applyOutcome(outcome{open: newFixMenu(d, concern)})
}

// explainFix handles a remedy that the operator has to carry out by hand. It opens the Why view, which lists the
// remedy's steps and its alternatives.
func (d *dashboard) explainFix(concern *model.Concern, fix *model.Fix) {
	d.explainSubject(concern.About)
	d.why.pane.Toggle(fix.ID())

	switch {
	case d.frame.Past != nil:
		d.notify(model.Info, needsPresent(d))
	case words.BeginsByAbandoning(&fix.Remedy):
		d.notify(model.Info, "press Q to abandon; do the rest outside kstate")
	default:
		d.notify(model.Info, "do this outside kstate: "+words.FixTitle(&fix.Remedy))
	}
}

// newFixMenu returns a menu of a problem's remedies.
func newFixMenu(d *dashboard, concern *model.Concern) dialog {
	m := &menu{
		name:        "Fix",
		chooseLabel: "apply",
		about:       canvas.WrapText(strong, concern.Text, min(menuWidth, d.w-frameWidth), 0),
	}

	// The style is what marks a line as a shell command; see remedyStyle.
	isShellCommand := func(l line) bool { return l[0].Style == faint }

	for i := range concern.Fix {
		fix := &concern.Fix[i]
		item := fixMenuItem(d, concern, fix)

		// While it isn't selected, a remedy omits its shell commands. If it is much like the one above, it omits all
		// of its details.
		resemblesPrevious := i > 0 && areSimilarRemedies(&fix.Remedy, &concern.Fix[i-1].Remedy)
		if !resemblesPrevious {
			item.briefDetails = slices.DeleteFunc(slices.Clone(item.details), isShellCommand)
		}
		m.items = append(m.items, item)
	}
	return m
}

// fixMenuItem returns the menu item for one remedy. If the dashboard can't apply the remedy, the item copies its shell
// command or explains it.
func fixMenuItem(d *dashboard, concern *model.Concern, fix *model.Fix) menuItem {
	cost := panes.FixCostLabel(fix, concern)
	item := menuItem{text: words.FixTitle(&fix.Remedy), note: cost.Text, noteStyle: cost.Style}
	if fix.Worst() == model.HarmsWrites {
		item.note = "" // the details name this side effect already
	}

	addDetail := func(st style, text string) {
		if text != "" {
			item.details = append(item.details, line{{st, panes.WithAskKey(d.frame, text, panes.AskKeyFromDialog)}})
		}
	}
	writer := model.RemedyWriter{Flags: d.flags.Of(d.frame)}
	for _, l := range writer.Details(&fix.Remedy) {
		addDetail(remedyStyle(&l), l.Text)
	}
	if fix.Else != nil {
		when := cmp.Or(fix.Else.If, "in every case")
		addDetail(warn, "This doesn't apply "+when+". For alternatives, close this and press w.")
	}

	obstacle := cannotAct(d, fix.Act)
	if obstacle == "" {
		item.onChoose = fixOutcome(d, concern.Key, fix)
		return item
	}

	addDetail(warn, obstacle)
	if command := d.commandLine(&fix.Remedy); command != "" {
		item.chooseLabel = "copy the command"
		item.onChoose = outcome{close: 1, then: copyText(command)}
	} else {
		item.chooseLabel = "explain"
		item.onChoose = outcome{close: 1, then: func(d *dashboard) { d.explainFix(concern, fix) }}
	}
	return item
}

// areSimilarRemedies reports whether two remedies take the same kinds of action and have the same side effects. They
// may apply to different subjects.
func areSimilarRemedies(a, b *model.Remedy) bool {
	sameKind := func(x, y model.Action) bool { return x.Kind == y.Kind }
	return a.Price == b.Price && a.Worst() == b.Worst() && slices.EqualFunc(a.Actions(), b.Actions(), sameKind)
}

// remedyStyle returns the style for one line of a remedy's details. Side effects stand out, and shell commands recede.
func remedyStyle(l *model.ExplanationLine) style {
	switch l.Parts.Remedy[0].Kind {
	case model.RemedyPrice:
		return bad
	case model.RemedyCommand:
		return faint
	}
	return plain
}

func cancelsDeletion(c model.Command) bool {
	_, cancels := c.(model.CancelDeletion)
	return cancels
}

// cannotAct returns why the dashboard can't send a remedy's commands in the current mode, or "" if it can.
func cannotAct(d *dashboard, commands []model.Command) string {
	f := d.frame
	if f.Past != nil {
		return "The history is read-only. To try this in a lab, press esc, then L."
	}

	// The lab, which is kstate's simulated cluster, accepts any number of commands.
	if f.Mode == model.LabMode && len(commands) > 0 {
		if slices.ContainsFunc(commands, cancelsDeletion) {
			return "The lab can't cancel a deletion; run the command in another terminal."
		}
		return ""
	}

	// Elsewhere, a remedy must be a single command. It either ends the controller's pause or is a change that kstate
	// can plan.
	if story.EndsPause(commands) {
		return ""
	}
	if len(commands) > 1 && story.EndsPause(commands[:1]) {
		return "Press esc, then Q to abandon it before you do the rest."
	}

	isOnePlannedChange := len(commands) == 1 && model.IsPlanned(commands[0])
	movesOwnController := isOnePlannedChange && f.Mode == model.ControlMode && commands[0] == model.MoveController{}
	if !isOnePlannedChange || movesOwnController {
		return "kstate can't do this for you."
	}
	if why := cannotWrite(d); why != "" {
		return "Not available here: " + why + "."
	}
	return ""
}

// fixOutcome returns the outcome that applies a remedy. It goes through the same dialogs as the command's own key:
// an election is previewed first, and a change to a real cluster is planned first. concernKey identifies the remedy's
// concern, and is empty if the remedy comes from an explanation.
func fixOutcome(d *dashboard, concernKey string, fix *model.Fix) outcome {
	command := fix.Act[0]
	if len(fix.Act) > 1 {
		command = model.Sequence{Commands: fix.Act}
	}

	o := outcome{
		close:      1,
		stillValid: func(d *dashboard) bool { return d.stillSuggestsFix(concernKey, fix) },
	}
	drop, isDrop := command.(model.DropStep)
	switch {
	case isDrop && d.frame.Stepped != nil:
		// Dropping the step also abandons the deletions that the operator is stepping through. This dialog says so.
		o.then = func(d *dashboard) { d.askToDrop(drop) }
	case previewDialogFor(d, command) != nil:
		o.then = open(func(d *dashboard) dialog { return previewDialogFor(d, command) })
	default:
		o.command = command
	}
	return o
}

// stillSuggestsFix reports whether a concern still exists and still has exactly the given remedy. An empty concernKey
// stands for the problem that f would fix now.
func (d *dashboard) stillSuggestsFix(concernKey string, fix *model.Fix) bool {
	concern := d.frame.Attention.Find(concernKey)
	if concernKey == "" {
		concern = d.fixableConcern()
	}

	isSame := func(other model.Fix) bool { return reflect.DeepEqual(other.Remedy, fix.Remedy) }
	return concern != nil && slices.ContainsFunc(concern.Fix, isSame)
}

// commandLine returns a remedy as one shell command line. It returns "" unless the remedy begins with a kstate command
// and each of its actions has a command.
func (d *dashboard) commandLine(r *model.Remedy) string {
	if r.Command == "" {
		return ""
	}

	var commands []string
	for _, a := range r.Actions() {
		// The result of a preliminary check decides whether the rest is done at all, so the two must not be chained.
		isPreliminaryCheck := a.Kind == model.ActionLook && a.Command != r.Command
		if a.Command == "" || isPreliminaryCheck {
			return ""
		}
		commands = append(commands, a.CommandLine(d.flags.Of(d.frame)))
	}
	return strings.Join(commands, " && ")
}
