package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// binding is one key. The footer, the help and docs/keys.md are made from the
// common keys below and the keys of each view.
type binding struct {
	key.Binding        // with a word or two for the footer
	does        string // what it does, for the palette and docs/keys.md
	group       string
	footer      rank
	shownAs     string // in the footer, if it stands for several keys
	steps       bool   // forwards or back
	early       bool   // it works before the first frame
	near        view   // the view whose rows it changes; there it comes earlier in the footer
	// label is the word in the footer, if it changes.
	label func(*dashboard) string
	// disabled says why the key does nothing now. It is nil or "" if the key works.
	disabled func(*dashboard) string
	// idle tells that the key works but is of no use now.
	idle func(*dashboard) bool
	run  action
}

const (
	runGroup     = "Run"
	pastGroup    = "Look back"
	clusterGroup = "Cluster"
	lookGroup    = "Look"
	viewGroup    = "Views"
	moveGroup    = "Move"
	screenGroup  = "Screen"
)

// bind names some keys that do the same.
func bind(name string, keys ...string) key.Binding {
	shown := make([]string, len(keys))
	for i, k := range keys {
		shown[i] = shownKey(k)
	}
	return key.NewBinding(key.WithKeys(keys...), key.WithHelp(strings.Join(shown, " "), name))
}

// keyTable lists the keys that work in every view, in the order of the help.
func keyTable(d *dashboard) []binding {
	var all []binding
	add := func(group string, keys []binding) {
		for _, b := range keys {
			b.group, b.early = group, b.early || group == viewGroup || group == screenGroup
			all = append(all, b)
		}
	}
	add(runGroup, runKeys())
	add(pastGroup, pastKeys())
	add(clusterGroup, clusterKeys(d))
	add(lookGroup, lookKeys(d))
	add(viewGroup, viewKeys(d.tabs))
	add(moveGroup, moveKeys())
	add(screenGroup, screenKeys())
	return all
}

// scrollLeft and scrollRight are for views with long lines.
var (
	scrollLeft  = binding{Binding: bind("sideways", "left", "h"), does: "scroll to the left", run: sideways(moveLeft)}
	scrollRight = binding{Binding: bind("sideways", "right", "l"), does: "scroll to the right", footer: viewing, run: sideways(moveRight)}
)

// keysIn lists the keys that work in a view. The view's own keys replace common
// ones, or come after them.
func keysIn(v view, common []binding) []binding {
	all := slices.Clone(common)
	for _, own := range v.keys() {
		own.group = cmp.Or(own.group, lookGroup)
		i := slices.IndexFunc(all, func(b binding) bool { return b.Keys()[0] == own.Keys()[0] })
		if i < 0 {
			all = append(all, own)
		} else {
			all[i] = own
		}
	}
	return all
}

func clusterKeys(d *dashboard) []binding {
	return []binding{
		{Binding: bind("elect", "V"), does: "elect, balance or drain leaders, after a preview; it begins on what helps", footer: often, near: &d.partitions,
			disabled: cannotKnow, run: open(newElection)},
		{Binding: bind("create", "C"), does: "create a topic", footer: often, near: &d.topics,
			disabled: cannotWrite, run: open(newCreateTopic)},
		{Binding: bind("add partitions", "A"), does: "add partitions to a topic", near: &d.topics,
			disabled: cannotWrite, run: open(newAddPartitions)},
		{Binding: bind("delete", "D"), does: "delete a topic; you type its name to confirm", footer: often, near: &d.topics,
			disabled: cannotWrite, run: open(newDeleteTopic)},
		{Binding: bind("reassign", "R"), does: "move a partition: to other brokers, or cancel a running move", near: &d.partitions,
			disabled: cannotWrite, run: open(newReassign)},
		{Binding: bind("move controller", "M"), does: "move the controller: another broker becomes it; only in admin mode",
			disabled: adminOnly, run: open(newMoveController)},
		{Binding: bind("kill", "K"), does: "kill a broker of the lab, as kill -9 does", footer: often, near: &d.brokers,
			disabled: labOnly, run: open(newKill)},
		{Binding: bind("start", "S"), does: "start a broker of the lab: one that is down, or a new one", near: &d.brokers,
			disabled: labOnly, run: open(newStart)},
		{Binding: bind("shut down", "d"), does: "shut down a broker of the lab, with a controlled shutdown", near: &d.brokers,
			disabled: labOnly, run: open(newShutDown)},
		{Binding: bind("restart", "r"), does: "restart a broker of the lab; the selected one at once", near: &d.brokers, disabled: labOnly, run: restartBroker},
		{Binding: bind("break", "Z"), does: "break or repair something in the lab: a broker, the controller, a step, a setting, a znode", near: &d.brokers,
			disabled: labOnly, run: open(newFailure)},
		{Binding: bind("settings", "O"), does: "change a setting: of the lab's brokers and controller, or of a topic",
			disabled: labOnly, run: open(breakMenuAt(settingsPage))},
		{Binding: bind("reset", "X"), does: "reset the lab, to its initial state",
			disabled: labOnly, run: open(newReset)},
		{Binding: bind("scenarios", "x"), does: "pick a scenario", disabled: noScenarios, run: open(newPicker)},
		{Binding: bind("scenario", "H"), does: "show the scenario's goal, what is left to do, hints and the solution",
			disabled: noScenario, run: open(newExercise)},
		forkKey, compareKey,
	}
}

func lookKeys(d *dashboard) []binding {
	return []binding{
		{Binding: bind("inspect", "enter"), does: "inspect the row: what the controller remembers, and the znodes", footer: viewing,
			disabled: nothingChosen, idle: isInspected, run: (*dashboard).inspect},
		{Binding: bind("why", "w"), does: "explain what is wrong: with the selected row, with evidence and fixes; if none is selected, with the controller", footer: viewing,
			idle: (*dashboard).welcoming, run: (*dashboard).explain},
		{Binding: bind("fix", "f"), does: "fix it: choose among the remedies for the selected finding or row", footer: viewing, disabled: noFix, run: open(newFix)},
		{Binding: bind("controller", "8"), does: "inspect the controller: its settings, watches and queue", run: (*dashboard).inspectController},
		countKey, followTopicKey,
		{Binding: bind("ask brokers", "a"), does: "ask the brokers, or stop that: whether they answer and lead, and what is on their disks; it only reads", near: &d.brokers,
			disabled: cannotAsk, run: func(d *dashboard) { d.do(model.AskBrokers{On: !d.frame.Asking.On}) }},
		{Binding: bind("leadership", "W"), does: "show how leaders are spread, and what the automatic balancer would do", near: &d.brokers,
			run: (*dashboard).explainLeadership},
		{Binding: bind("filter", "/"), does: "filter the list: by text, or as in offline, isr<3, broker:3", footer: viewing,
			disabled: noFilter, idle: func(d *dashboard) bool { return isFiltered(d) || d.welcoming() }, run: (*dashboard).openPrompt},
		{Binding: bind("back", "esc"), does: "go back one step: cancel a copy that is being made, clear the filter, end the zoom, or return to the last view", footer: viewing,
			early: true, label: backLabel, disabled: nowhereBack, run: (*dashboard).back},
		{Binding: bind("commands", ":"), does: "search all commands, topics and brokers", footer: always, run: open(newPalette)},
		{Binding: bind("next bad", "n"), does: "go to the next bad row", disabled: noFilter, run: (*dashboard).nextBad},
		{Binding: bind("sort", "s"), does: "sort by a column", disabled: noColumns, run: open(newSort)},
		{Binding: bind("go to name", "o"), does: "go to a name in this view", run: open(newNames)},
		{Binding: bind("records", "v"), does: "show every record, and the event queue", early: true, near: &d.episodes, run: show(&d.log)},
		{Binding: bind("zoom", "z"), does: "zoom in or out: give the view the whole screen", early: true, run: func(d *dashboard) { d.zoomed = !d.zoomed }},
		{Binding: bind("copy", "y"), does: "copy: a name, cell, row, command or explanation", run: open(newCopy)},
	}
}

func backLabel(d *dashboard) string {
	if d.copying() {
		return "cancel the copy"
	}
	if isFiltered(d) {
		return "show all"
	}
	if d.returnsToNow() {
		return "now"
	}
	if d.leavesTopic() {
		return "whole cluster"
	}
	return "back"
}

func viewKeys(tabs []tab) []binding {
	keys := []binding{
		{Binding: bind("next view", "tab"), does: "go to the next view", run: showNext(+1)},
		{Binding: bind("previous view", "shift+tab"), does: "go to the previous view", run: showNext(-1)},
	}
	for i := range tabs {
		t := &tabs[i]
		keys = append(keys, binding{Binding: bind(strings.ToLower(t.name), t.key), does: t.does, run: t.open})
	}
	return keys
}

// movements are the keys that move a cursor, or scroll.
var movements = []struct {
	movement
	key.Binding
	does string
}{
	{moveUp, bind("up", "up", "k"), "move up one row"},
	{moveDown, bind("down", "down", "j"), "move down one row"},
	{movePageUp, bind("page up", "pgup", "ctrl+b"), "move up one page"},
	{movePageDown, bind("page down", "pgdown", "ctrl+f"), "move down one page"},
	{moveHome, bind("first", "home", "g"), "go to the first row"},
	{moveEnd, bind("last", "end", "G"), "go to the last row"},
}

func moveKeys() []binding {
	var keys []binding
	for _, m := range movements {
		keys = append(keys, binding{Binding: m.Binding, does: m.does, run: move(m.movement)})
	}
	return keys
}

// movementOf is what a key moves in a dialog, 0 if it moves nothing.
func movementOf(k tea.KeyPressMsg) movement {
	for _, m := range movements {
		if key.Matches(k, m.Binding) {
			return m.movement
		}
	}
	if k.String() == "space" {
		return movePageDown
	}
	return 0
}

func screenKeys() []binding {
	return []binding{
		{Binding: bind("help", "?"), does: "show the keys that matter, the filters and the symbols", footer: always, run: open(newHelp)},
		{Binding: bind("messages", "N"), does: "list the last messages: those of the status row", run: open(newNotices)},
		{Binding: bind("mouse", "m"), does: "free the mouse to select text, or take it back", run: (*dashboard).toggleMouse},
		{Binding: bind("redraw", "ctrl+l"), does: "redraw the screen", run: tells(tea.ClearScreen)},
		{Binding: bind("suspend", "ctrl+z"), does: "suspend kstate; not in control mode",
			disabled: cannotSuspend, run: tells(tea.Suspend)},
		{Binding: bind("quit", "q", "ctrl+c"), does: "quit; kstate asks first in control mode, and after q in the lab", footer: always, run: (*dashboard).quit},
	}
}

// bindingOf finds the binding of a key.
func (d *dashboard) bindingOf(k tea.KeyPressMsg) *binding {
	for i := range d.keys {
		if key.Matches(k, d.keys[i].Binding) {
			return &d.keys[i]
		}
	}
	return nil
}

// why says why a key does nothing now. It is empty if the key works.
func (b *binding) why(d *dashboard) string {
	switch {
	case !d.hasFrame() && !b.early:
		return "there is no data yet"
	case b.disabled == nil:
		return ""
	}
	return b.disabled(d)
}

// try does what the key does, or says why not.
func (b *binding) try(d *dashboard) {
	if why := b.why(d); why != "" {
		d.say(model.Warn, shownKey(b.Keys()[0])+": "+why)
		return
	}
	b.run(d)
}

// word says in the footer what the key would do now.
func (b *binding) word(d *dashboard) string {
	if b.label != nil {
		return b.label(d)
	}
	return b.Help().Desc
}

func holdLabel(d *dashboard) string {
	if d.frame.Run == model.Paused && d.frame.Past != nil {
		return "play"
	}
	if d.frame.Run == model.Paused {
		return "continue"
	}
	return "pause"
}

// The reasons for which keys do nothing.

func cannotHold(d *dashboard) string {
	if d.frame.Mode.Beside() && d.frame.Past == nil {
		return fmt.Sprintf("only lab and control mode can pause the controller; this is %s mode", d.frame.Mode)
	}
	return ""
}

func isRunning(d *dashboard) string {
	if why := cannotHold(d); why != "" {
		return why
	}
	if d.frame.Run == model.Running {
		return "the controller is already running"
	}
	return ""
}

func cannotStep(d *dashboard) string {
	if why := cannotHold(d); why != "" {
		return why
	}
	if d.frame.Run == model.Running && d.frame.Past == nil && d.frame.Pace == 0 {
		return "the controller is running; press space to pause it"
	}
	return ""
}

func cannotWrite(d *dashboard) string {
	if d.frame.Past == nil && d.frame.ReadOnly {
		return fmt.Sprintf("%s mode is read-only", d.frame.Mode)
	}
	return cannotKnow(d)
}

func cannotKnow(d *dashboard) string {
	if d.frame.OnStandby() {
		return standbyText(d.frame) + "; to change the cluster now, run kstate admin"
	}
	return inPast(d)
}

func adminOnly(d *dashboard) string {
	if d.frame.Past == nil && d.frame.Mode != model.AdminMode {
		return fmt.Sprintf("works only in admin mode; this is %s mode", d.frame.Mode)
	}
	return cannotWrite(d)
}

func labOnly(d *dashboard) string {
	if d.frame.Past == nil && d.frame.Mode != model.LabMode {
		return fmt.Sprintf("works only in the lab; this is %s mode", d.frame.Mode)
	}
	return cannotWrite(d)
}

// noFaults also has the reason why control mode refuses faults, unless it was
// started with them.
func noFaults(d *dashboard) string {
	switch {
	case inPast(d) != "":
		return inPast(d)
	case d.frame.Mode != model.LabMode && d.frame.Mode != model.ControlMode:
		return "faults can be injected only in lab and control mode"
	}
	return d.frame.NoFaults
}

func cannotAsk(d *dashboard) string {
	if d.frame.Asking == nil {
		return "the brokers can only be asked about the present of a running cluster"
	}
	return ""
}

func noScenario(d *dashboard) string {
	if d.frame.Scenario == nil {
		return "no scenario is running; start one with kstate lab NAME"
	}
	return ""
}

func nothingChosen(d *dashboard) string {
	if d.chosen().Kind == model.NoSubject {
		return "no topic, partition, replica or broker is selected"
	}
	return ""
}

func noFilter(d *dashboard) string {
	if _, ok := d.view.(searchable); !ok {
		return "this view is no list"
	}
	return ""
}

func noColumns(d *dashboard) string {
	if v, ok := d.view.(searchable); !ok || v.titles() == nil {
		return "this view can't be sorted"
	}
	return ""
}

// noRow is for the keys of a list that need a row.
func noRow(d *dashboard) string {
	if d.chosen().Kind == model.NoSubject {
		return "no row is selected"
	}
	return ""
}

func cannotSuspend(d *dashboard) string {
	if d.controls() {
		return "the cluster would be left without a working controller; quit instead"
	}
	if d.unattended {
		return "no shell could wake kstate up again; quit instead"
	}
	return ""
}

// shownKey is a key as people write it.
func shownKey(k string) string {
	switch k {
	case "up":
		return "↑"
	case "down":
		return "↓"
	case "left":
		return "←"
	case "right":
		return "→"
	}
	return k
}
