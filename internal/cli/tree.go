package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/paste"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/replay"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// pasteCommands are the commands, and groups of them, that know what a paste does not show. Any other
// would take a missing znode for a fact.
var pasteCommands = []string{"state", "audit", "check", "why", "topics list", "topics describe", "elect preview", "export", "lab"}

// loadTree reads --tree: a tree file, a bundle or a paste.
func loadTree(inv *invocation) (*state.Snapshot, error) {
	name := inv.text("tree")
	read, err := untilInterrupted(inv, func() (*paste.Result, error) {
		return userfile.Parse(replay.TreeOf(inv.file(name)), limit.Tree, paste.Read)
	})
	if errors.Is(err, userfile.ErrDirectory) {
		return nil, fmt.Errorf("tree file %s: %w; for ZooKeeper's own files, pass --zookeeper-data", name, err)
	}
	if err != nil {
		return nil, inv.interruptedOr(source.Tag(errBadFile, fmt.Errorf("tree file %s: %w", name, err)))
	}
	snap, command := read.Snapshot, commandName(inv.command)
	if snap.Config.Pasted() && !slices.Contains(pasteCommands, command) && !slices.Contains(pasteCommands, commandName(inv.command.Parent())) {
		return nil, source.Unknown(fmt.Errorf("%s needs the cluster's znodes, and %s has only what %s shows. Pass --zookeeper, or a file "+
			"saved from ZooKeeper by kstate export. These commands accept pasted output: %s",
			command, name, snap.Config.Paste.Tool, strings.Join(pasteCommands, ", ")))
	}
	for _, note := range read.Notes {
		inv.notify(note)
	}
	for _, why := range read.Doubts {
		inv.reportDoubt(why)
	}
	snap.Source = name
	return snap, nil
}

// completePaste is a snapshot that a lab can start with. It says what it makes up for a paste.
func completePaste(inv *invocation, snap *state.Snapshot) *state.Snapshot {
	if !snap.Config.Pasted() {
		return snap
	}
	snap, stopped := paste.Staged(snap)
	text := "the lab makes up what the paste does not show, such as the controller and the epochs"
	if len(stopped) > 0 {
		text += ". It leaves stopped what is not known to be up: " + state.NameBrokers(stopped)
	}
	inv.notify(text)
	return snap
}
