package ui

import (
	"fmt"

	"kstate/model"
)

// controllerFacts is what the inspector shows if nothing is selected: the settings and
// watches of the controller, and how much it remembers.
func (in *inspector) controllerFacts(f *model.Frame) []line {
	fs := &factSheet{w: in.stepWidth}
	fs.note(faint, "the controller: to inspect something else, select it and press enter")
	if f.OnStandby() {
		fs.note(warn, standbyText(f))
	} else {
		fs.memory(f.View)
		if f.Past == nil {
			fs.plainFact("unclean", model.Plural(f.Term.UncleanElections, "election")+" (UncleanLeaderElectionsPerSec)")
		}
	}
	if f.Past != nil {
		return fs.lines
	}
	fs.note(faint, "configuration")
	for _, s := range f.Term.Settings {
		fs.note(plain, "  "+s)
	}
	return append(fs.lines, watchLines(f.Term.Watches)...)
}

// memory is how much the controller remembers.
func (fs *factSheet) memory(v *model.View) {
	fs.plainFact("epoch", itoa(v.Epoch))
	fs.plainFact("fence", fmt.Sprintf("%s at version %d", model.ControllerEpochPath, v.EpochZkVersion))
	fs.plainFact("brokers", fmt.Sprintf("%d up, %d of them shutting down", len(v.Brokers()), len(v.ShuttingDown())))
	fs.plainFact("allTopics", itoa(v.TopicCount))
	fs.plainFact("assignments", model.Plural(v.PartitionCount(), "partition"))
	fs.plainFact("reassigning", itoa(v.ReassigningCount()))
	fs.plainFact("deletion sets", fmt.Sprintf("%d queued, %d started, %d ineligible", v.TopicsToBeDeleted.Len(), v.TopicsWithDeletionStarted.Len(), v.TopicsIneligibleForDeletion.Len()))
	fs.plainFact("offline", model.Plural(v.OfflinePartitionCount, "partition")+" (OfflinePartitionsCount)")
	fs.plainFact("imbalance", model.Plural(v.PreferredReplicaImbalanceCount, "partition")+" not led by the preferred replica")
}

// watchLines shows which znodes the controller watches, and which events that causes.
func watchLines(groups []model.WatchGroup) []line {
	out := []line{{{faint, "watches, and the events that they cause"}}}
	for _, g := range groups {
		what := "node    "
		if g.Child {
			what = "children"
		}
		times := ""
		if g.Count > 1 {
			times = fmt.Sprintf(" x %d", g.Count)
		}
		out = append(out, line{{faint, what + " "}, {plain, g.Path + times}, {strong, "  " + g.Events}})
	}
	return out
}
