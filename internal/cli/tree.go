package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/paste"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/replay"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// --tree accepts a tree file from kstate export, a bundle, or a "paste". A paste is the output of a
// tool such as kafka-topics --describe or kcat -L. It is converted to znodes, but lacks many of them.

// pasteCommands lists the commands and groups of commands that allow for what a paste doesn't show.
// Any other command would conclude that a missing znode doesn't exist.
var pasteCommands = []string{"state", "audit", "check", "why", "topics list", "topics describe", "elect preview", "export", "lab"}

const msgPasteNotEnough = "%s needs the cluster's znodes, and %s has only what %s shows. Pass --zookeeper, or a file " +
	"saved from ZooKeeper by kstate export. These commands accept pasted output: %s"

// loadTree reads the file in --tree, and prints the parser's notes and doubts.
func loadTree(inv *invocation) (*state.Snapshot, error) {
	name := inv.get(treeFlag)
	parsed, err := untilInterrupted(inv, func() (*paste.Result, error) {
		return userfile.Parse(replay.TreeFileOf(inv.inputFile(name)), limit.Tree, paste.Read)
	})
	if errors.Is(err, userfile.ErrDirectory) {
		return nil, fmt.Errorf("tree file %s: %w; for ZooKeeper's own files, pass --zookeeper-data", name, err)
	}
	if err != nil {
		return nil, inv.interruptedOr(source.Tag(errBadFile, fmt.Errorf("tree file %s: %w", name, err)))
	}

	snap := parsed.Snapshot
	if snap.Config.Pasted() && !acceptsPaste(inv.command) {
		return nil, source.Unknown(fmt.Errorf(msgPasteNotEnough,
			commandName(inv.command), name, snap.Config.Paste.Tool, strings.Join(pasteCommands, ", ")))
	}

	for _, note := range parsed.Notes {
		inv.notify(note)
	}
	for _, doubt := range parsed.Doubts {
		inv.reportDoubt(doubt)
	}
	snap.Source = name
	return snap, nil
}

func acceptsPaste(c *cobra.Command) bool {
	return slices.Contains(pasteCommands, commandName(c)) || slices.Contains(pasteCommands, commandName(c.Parent()))
}

// completePaste returns a snapshot from which a lab can start. If snap is a paste, it invents the
// missing znodes and says so. Any other snapshot is returned unchanged.
func completePaste(inv *invocation, snap *state.Snapshot) *state.Snapshot {
	if !snap.Config.Pasted() {
		return snap
	}

	completed, stoppedBrokers := paste.Staged(snap)
	text := "the lab makes up what the paste does not show, such as the controller and the epochs"
	if len(stoppedBrokers) > 0 {
		text += ". It leaves stopped what is not known to be up: " + model.NameBrokers(stoppedBrokers)
	}
	inv.notify(text)
	return completed
}
