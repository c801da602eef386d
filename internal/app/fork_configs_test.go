package app

import (
	"path/filepath"
	"testing"

	"kstate/internal/debug/journal"
	"kstate/internal/debug/timeline"
	"kstate/model"
	"kstate/model/znode"
)

// The controller reads a topic's config only when it needs it, so its journal has few configs. A
// simulated copy of the cluster that starts in the middle of a journal must use the configs that were
// read later, and warn about the missing ones.
func TestCopyOfJournalHasConfigsThatWereReadLater(t *testing.T) {
	journalPath := filepath.Join(t.TempDir(), "journal")
	original := incident{
		name:   "configs",
		header: "topic u assignment 1 config unclean.leader.election.enable=true",
		action: `
			create topic new assignment 2
			expect eventually leader new-0 2
			wait idle
			kill broker 1`, // only this makes the controller read the config of u
		outcome: "broker 1 down",
	}.play(t, journal.Options{Path: journalPath})
	must(t, original.lab.Close())

	replayed := loadJournal(t, journalPath)
	startOfAction := timeline.FrameAt(replayed, replayed.History, original.firstRecord)
	point := mustPrepareCopy(t, startOfAction)
	defer point.fork.Engine.Close()

	config := point.tree.Znode(znode.TopicConfigPath("u"))
	checkContains(t, "config of u", string(config.Data), model.UncleanSetting)

	// The controller never read the configs of the topics "new" and "orders".
	checkGreetingWarns(t, point.greeting(), "no settings for new, orders, so defaults")
}
