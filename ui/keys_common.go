package ui

import (
	"cmp"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/story"
)

// This file declares the key bindings that all views share. Each entry starts with bind(label,
// keys...), and keys.go describes the other fields. The lab, which several keys need, is kstate's
// simulated cluster.

// keyTable returns the bindings that work in every view, in the order of docs/keys.md.
func keyTable(d *dashboard) []binding {
	var all []binding
	addGroup := func(group string, bindings []binding) {
		for _, b := range bindings {
			b.group = group
			if group == viewGroup || group == screenGroup {
				b.early = true // these keys need no data from the cluster
			}
			all = append(all, b)
		}
	}

	addGroup(runGroup, runKeys())
	addGroup(pastGroup, pastKeys())
	addGroup(clusterGroup, clusterKeys(d))
	addGroup(lookGroup, lookKeys(d))
	addGroup(viewGroup, viewKeys(d.tabs))
	addGroup(moveGroup, moveKeys())
	addGroup(screenGroup, screenKeys())
	return all
}

// runKeys returns the keys that pause, slow down or otherwise debug the controller.
func runKeys() []binding {
	return []binding{
		{
			Binding:  bind("pause", "space"),
			does:     "pause or continue",
			footer:   stepping,
			label:    pauseKeyLabel,
			disabled: cannotPause,
			run:      (*dashboard).togglePause,
		},
		{
			Binding:  bind("continue", "c"),
			does:     "continue",
			disabled: cannotResume,
			run:      sends(model.Continue{}),
		},
		sizeKey,
		abandonKey,
		{
			Binding:  bind("slower", "-"),
			does:     "run slower: 20, 5, 2 or 1 transitions per second",
			disabled: cannotPause,
			run:      sends(model.ChangePace{Slower: true}),
		},
		{
			Binding:  bind("faster", "+"),
			does:     "run faster",
			footer:   changing,
			idle:     func(d *dashboard) bool { return d.frame.Pace == 0 }, // already at full speed
			disabled: cannotPause,
			run:      sends(model.ChangePace{}),
		},
		{
			Binding: bind("breakpoints", "*"),
			does:    "list breakpoints, or set one on a condition or the selected state, edge, row, znode or finding",
			run:     open(newBreakpoints),
		},
		{
			Binding:  bind("fault", "F"),
			does:     "inject or clear a fault, such as an error, a lost request, an expired session, or a held or dropped response",
			disabled: noFaults,
			run:      open(breakMenuAt(faultsPage)),
		},
		{
			Binding:  bind("until", "U"),
			does:     "run until a step contains the text you enter (sets a breakpoint and continues)",
			disabled: func(d *dashboard) string { return cmp.Or(inPast(d), cannotPause(d)) },
			run:      open(newUntil),
		},
	}
}

// pauseKeyLabel returns what space would do now.
func pauseKeyLabel(d *dashboard) string {
	f := d.frame
	isPaused := f.Run == model.Paused
	switch {
	case isPaused && f.Past != nil:
		return "play"
	case story.MustDrop(f): // the pending step is outdated, so space discards it
		return "drop"
	case isPaused && f.Stepped != nil: // continuing completes the deletion that is being stepped
		return "delete topic"
	case isPaused:
		return "continue"
	}
	return "pause"
}

// pastKeys returns the keys that move through the recorded history.
func pastKeys() []binding {
	return []binding{
		{
			Binding: bind("look back", "["),
			does:    "go back to the previous pause or breakpoint; with no breakpoints set, event boundaries count too",
			run:     sends(model.Travel{Grain: model.StopGrain, Back: true}),
		},
		{
			Binding: bind("next stop", "]"),
			does:    "go forward to the next stop",
			run:     sends(model.Travel{Grain: model.StopGrain}),
		},
		{
			Binding: bind("go to a time", "@"),
			does:    "go to a time",
			run:     open(newGoToTime),
		},
		{
			Binding: bind("now", "."),
			does:    "return to the present, or jump to the end of a replay",
			footer:  stepping,
			idle:    func(d *dashboard) bool { return d.frame.Past == nil || d.frame.Mode.Replays() },
			run:     sends(model.LookAt{Record: model.Now}),
		},
	}
}

// clusterKeys returns the keys that change a real or simulated cluster.
func clusterKeys(d *dashboard) []binding {
	return []binding{
		// Administrative changes.
		{
			Binding:  bind("elect", "V"),
			does:     "elect, balance or drain leaders, with a preview",
			footer:   often,
			near:     &d.partitions,
			helps:    suggestsPreferredElection,
			disabled: cannotKnow,
			run:      open(newElection),
		},
		{
			Binding:  bind("create", "C"),
			does:     "create a topic",
			footer:   often,
			near:     &d.topics,
			disabled: cannotChangeCluster,
			run:      open(newCreateTopic),
		},
		{
			Binding:  bind("add partitions", "A"),
			does:     "add partitions to a topic",
			near:     &d.topics,
			disabled: cannotChangeCluster,
			run:      open(newAddPartitions),
		},
		{
			Binding:  bind("delete", "D"),
			does:     "delete a topic",
			footer:   often,
			near:     &d.topics,
			disabled: cannotChangeCluster,
			run:      deleteTopic,
		},
		{
			Binding:  bind("reassign", "R"),
			does:     "reassign a partition to other brokers, or cancel its reassignment",
			near:     &d.partitions,
			disabled: cannotChangeCluster,
			run:      open(newReassign),
		},
		moveControllerKey,

		// Experiments in the lab.
		{
			Binding:  bind("kill", "K"),
			does:     "kill a lab broker, like kill -9",
			footer:   often,
			near:     &d.brokers,
			disabled: labOnly,
			run:      open(newKill),
		},
		{
			Binding:  bind("start", "S"),
			does:     "start a stopped lab broker or add a new one",
			near:     &d.brokers,
			disabled: labOnly,
			run:      open(newStart),
		},
		{
			Binding:  bind("shut down", "d"),
			does:     "shut down a lab broker gracefully (controlled shutdown)",
			near:     &d.brokers,
			disabled: labOnly,
			run:      open(newShutDown),
		},
		{
			Binding:  bind("restart", "r"),
			does:     "restart a lab broker, immediately if one is selected",
			near:     &d.brokers,
			disabled: labOnly,
			run:      restartBroker,
		},
		{
			Binding:  bind("break", "Z"),
			does:     "break or repair a broker, the controller, a step, a config or a znode in the lab",
			near:     &d.brokers,
			disabled: labOnly,
			run:      open(newFailure),
		},
		{
			Binding:  bind("settings", "O"),
			does:     "change the lab's broker, controller or topic configuration",
			disabled: labOnly,
			run:      open(breakMenuAt(settingsPage)),
		},
		{
			Binding:  bind("reset", "X"),
			does:     "reset the lab to its initial state",
			disabled: labOnly,
			run:      open(newReset),
		},
		{
			Binding:  bind("scenarios", "x"),
			does:     "pick a demo or a scenario",
			footer:   often,
			near:     &d.home,
			label:    func(*dashboard) string { return "demos" },
			idle:     func(d *dashboard) bool { return welcomes(d.frame) }, // Home already offers the demos
			disabled: noScenarios,
			run:      open(newPicker),
		},
		{
			Binding:  bind("scenario", "H"),
			does:     "show the scenario's goal, remaining tasks, hints and solution",
			disabled: noRunningScenario,
			run:      open(newExercise),
		},
		forkKey,
		compareKey,
	}
}

// suggestsPreferredElection reports whether Home shows partitions that aren't led by their preferred
// replica, although all brokers are up.
func suggestsPreferredElection(d *dashboard) bool {
	problems := d.frame.Attention
	return d.view == &d.home && problems != nil && problems.NotPreferred > 0 && problems.BrokersDown == 0
}

// lookKeys returns the keys that examine the cluster and search the views.
func lookKeys(d *dashboard) []binding {
	return []binding{
		{
			Binding:  bind("inspect", "enter"),
			does:     "inspect the selected row's controller state and znodes",
			footer:   viewing,
			disabled: nothingToInspect,
			run:      (*dashboard).inspect,
		},
		{
			Binding: bind("why", "w"),
			does:    "explain what is wrong with the selected row (default: the controller), with evidence and fixes",
			footer:  viewing,
			idle:    (*dashboard).welcoming,
			run:     (*dashboard).explain,
		},
		{
			Binding:  bind("fix", "f"),
			does:     "fix it: choose a remedy for the selected finding or row",
			footer:   viewing,
			disabled: noFix,
			run:      (*dashboard).fix,
		},
		{
			Binding: bind("controller", "8"),
			does:    "inspect the controller's epoch and counters",
			run:     (*dashboard).inspectController,
		},
		countKey,
		followTopicKey,
		{
			Binding:  bind("ask brokers", "a"),
			does:     "start or stop querying brokers for their status, leadership and logs (read-only)",
			near:     &d.brokers,
			disabled: cannotQueryBrokers,
			run:      func(d *dashboard) { d.sendCommand(model.AskBrokers{On: !d.frame.Asking.On}) },
		},
		{
			Binding: bind("leadership", "W"),
			does:    "show leader distribution and what the automatic balancer would do",
			near:    &d.brokers,
			run:     (*dashboard).explainLeadership,
		},
		{
			Binding:  bind("filter", "/"),
			does:     "filter the list by text or by a condition such as offline, isr<3 or broker:3",
			footer:   viewing,
			idle:     func(d *dashboard) bool { return isFiltered(d) || d.welcoming() },
			disabled: cannotSearchView,
			run:      (*dashboard).openPrompt,
		},
		{
			Binding:  bind("back", "esc"),
			does:     "go back: cancel a copy in progress, clear the filter, zoom out, or return to the previous view",
			footer:   viewing,
			label:    backKeyLabel,
			early:    true,
			disabled: cannotGoBack,
			run:      (*dashboard).back,
		},
		{
			Binding: bind("commands", ":"),
			does:    "search all commands, topics and brokers",
			footer:  always,
			run:     open(newPalette),
		},
		{
			Binding:  bind("next problem", "n"),
			does:     "go to the next row with a problem",
			disabled: cannotSearchView,
			run:      (*dashboard).goToNextProblem,
		},
		{
			Binding:  bind("sort", "s"),
			does:     "sort by a column",
			disabled: cannotSortView,
			run:      open(newSortMenu),
		},
		{
			Binding: bind("go to name", "o"),
			does:    "jump to a topic, partition or broker mentioned in this view",
			run:     open(newNames),
		},
		{
			Binding: bind("entries", "v"),
			does:    "show all log entries and the event queue",
			near:    &d.episodes,
			early:   true,
			run:     show(&d.records),
		},
		{
			Binding: bind("zoom", "z"),
			does:    "toggle full screen for this view",
			early:   true,
			run:     func(d *dashboard) { d.zoomed = !d.zoomed },
		},
		{
			Binding: bind("copy", "y"),
			does:    "copy a name, cell, row, command or explanation",
			run:     open(newCopy),
		},
	}
}

// backKeyLabel returns what esc would do now.
func backKeyLabel(d *dashboard) string {
	switch {
	case d.copying():
		return "cancel the copy"
	case isFiltered(d):
		return "show all"
	case d.returnsToNow():
		return "now"
	case d.leavesTopic():
		return "whole cluster"
	}
	return "back"
}

// viewKeys returns the keys that switch between tabs.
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

// moveKeys returns the keys that move the focused view's cursor.
func moveKeys() []binding {
	var keys []binding
	for _, m := range movementKeys {
		keys = append(keys, binding{Binding: m.Binding, does: m.does, run: move(m.movement)})
	}
	return keys
}

// screenKeys returns the keys that concern the dashboard itself and its terminal.
func screenKeys() []binding {
	return []binding{
		{
			Binding: bind("help", "?"),
			does:    "show the main keys, filters and symbols",
			footer:  always,
			run:     open(newHelp),
		},
		{
			Binding: bind("messages", "N"),
			does:    "list recent status messages",
			run:     open(newMessagesDialog),
		},
		{
			Binding: bind("mouse", "m"),
			does:    "toggle mouse capture so you can select text",
			run:     (*dashboard).toggleMouse,
		},
		{
			Binding: bind("redraw", "ctrl+l"),
			does:    "redraw the screen",
			run:     asksTerminal(tea.ClearScreen),
		},
		{
			Binding:  bind("suspend", "ctrl+z"),
			does:     "suspend kstate (except in control mode)",
			disabled: cannotSuspend,
			run:      asksTerminal(tea.Suspend),
		},
		{
			Binding: bind("quit", "q", "ctrl+c"),
			does:    "quit; asks for confirmation in control mode, and if you press q in a copy of a cluster",
			footer:  always,
			run:     (*dashboard).quit,
		},
	}
}
