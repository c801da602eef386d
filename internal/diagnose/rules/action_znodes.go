package rules

import (
	"fmt"
	"slices"

	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that edit znodes. An action in such a plan describes its edit up to three times:
//   - command is the zookeeper-shell.sh command line for the operator.
//   - dashboardCommands make the same edit from kstate's dashboard.
//   - changes make it in a simulated copy of the cluster, where the plan is tested.

// Values of finding.Change.Do that act on a simulated znode.
const (
	znodeCreated = "create"
	znodeSet     = "set"
	znodeDeleted = "delete"
)

// Limits on the size of a znode's new value in a command.
const (
	// maxShownBytes is the longest value that anyone would read. A plan with a longer one is
	// collapsed into a single step.
	maxShownBytes = 2000
	// maxArgumentBytes is just under Linux's limit for one argument (MAX_ARG_STRLEN). A longer value
	// is left for the operator to supply.
	maxArgumentBytes = 130_000
)

// writeZnode returns a plan that writes data to the znode at path. If data is nil, the operator must
// supply the value.
func (ab *actionBuilder) writeZnode(description, path string, data []byte) Plan {
	edit := znodeEditAction(description, path)
	if data == nil {
		return ab.writeOperatorsValue(edit)
	}

	// The dashboard and the simulation can write data even if it is too long for a command line.
	edit.dashboardCommands = []command.Command{command.WriteZnode{Path: path, Data: data}}
	edit.changes = []finding.Change{ab.znodeUpsertChange(path, data)}
	if len(data) > maxArgumentBytes {
		return ab.writeOperatorsValue(edit)
	}
	return ab.writeValueInShell(edit, string(data))
}

// writeZnodeTemplate returns a plan that writes a value of which the operator must fill in parts. The
// command shows template, which has placeholders for those parts. Simulations write simulatedData instead.
func (ab *actionBuilder) writeZnodeTemplate(description, path, template string, simulatedData []byte) Plan {
	if len(template) > maxArgumentBytes {
		return ab.writeZnode(description, path, nil) // the operator has to supply all of the value
	}

	edit := znodeEditAction(description, path)
	edit.changes = []finding.Change{ab.znodeUpsertChange(path, simulatedData)}
	return ab.writeValueInShell(edit, template)
}

// znodeEditAction returns an action that edits the znode at path. The caller must add the command.
func znodeEditAction(description, path string) action {
	return action{kind: EditZnode, verb: finding.ActionRun, description: description, path: path}
}

// writeValueInShell completes edit with a command that writes value to the znode at edit.path, and returns it
// as a plan. If the znode exists, the plan saves the old value first.
func (ab *actionBuilder) writeValueInShell(edit action, value string) Plan {
	var plan Plan
	if ab.lookupZnode(edit.path).Exists {
		edit.command = ab.versionedCommand("set", edit.path, value)
		plan = sequence(saveZnodeValue(edit.path), planOf(edit)).withCaveat(ab.versionCheckCaveat())
	} else {
		edit.command = commandLine{program: zookeeperShellProgram, args: []string{"create", edit.path, value}}
		plan = planOf(edit)
	}

	if len(value) > maxShownBytes {
		return plan.asOneStep(edit.description)
	}
	return plan
}

// writeOperatorsValue is like writeValueInShell, but has a placeholder for the value and tells the operator how
// to fill it in.
func (ab *actionBuilder) writeOperatorsValue(edit action) Plan {
	return ab.writeValueInShell(edit, valuePlaceholder).
		withCaveat("replace " + valuePlaceholder + " with the znode's full value, in single quotes").
		withCaveat(ab.znodeFormatHint(edit.path))
}

// znodeFormatHint describes the expected format of the znode at path. It returns "" unless the znode holds a
// partition state, a topic or a config. In the examples, L stands for the leader's broker ID and F for a follower's.
func (ab *actionBuilder) znodeFormatHint(path string) string {
	switch ref := znode.ParsePath(path); {
	case ref.Kind == znode.PartitionStateKind:
		return fmt.Sprintf(`a state has the form {"version":1,"controller_epoch":%d,"leader":L,"leader_epoch":E,"isr":[L,F]}, `+
			"where E is higher than the brokers' leader epoch", ab.view.Epoch)
	case ref.Kind == znode.TopicKind && ab.protocol().TopicIDs():
		return `a topic has the form {"version":3,"topic_id":"ID","partitions":{"0":[L,F]}}`
	case ref.Kind == znode.TopicKind:
		return `a topic has the form {"version":1,"partitions":{"0":[L,F]}}`
	case ref.Kind == znode.ConfigEntityKind && ref.Topic != "":
		return `a configuration has the form {"version":1,"config":{"retention.ms":"-1"}}: ` +
			"if you omit its retention or cleanup.policy settings, brokers may delete records when they next start"
	case ref.Kind == znode.ConfigEntityKind:
		return `a configuration has the form {"version":1,"config":{"KEY":"VALUE"}}`
	}
	return ""
}

// createParentZnode returns a preparatory step that creates an empty znode, to hold one that follows.
func createParentZnode(path string) Plan {
	return planOf(action{
		kind:        EditZnode,
		verb:        finding.ActionRun,
		description: "create " + path,
		command:     commandLine{program: zookeeperShellProgram, args: []string{"create", path, ""}},
		preparatory: true,
	})
}

// deleteZnodes returns a plan that deletes the given znodes and all their descendants. It saves each
// given znode's old value first.
func (ab *actionBuilder) deleteZnodes(paths ...string) Plan {
	var plans []Plan
	for _, path := range paths {
		subtree := ab.subtreePaths(path)
		hasChildren := len(subtree) > 1

		// A partition's znode is empty. The value worth saving is in its child, the state znode.
		pathToSave := path
		if hasChildren && znode.ParsePath(path).Kind == znode.TopicPartitionKind {
			descendants := subtree[1:]
			pathToSave = descendants[0]
		}

		cmd, caveat := ab.deleteZnodeCommand(path, hasChildren)
		edit := znodeEditAction("delete "+path, path)
		edit.command = cmd
		edit.changes = []finding.Change{{Do: znodeDeleted, Path: path}}

		// The dashboard deletes one znode at a time, so children must go before their parents.
		for _, descendant := range slices.Backward(subtree) {
			edit.dashboardCommands = append(edit.dashboardCommands, command.WriteZnode{Path: descendant, Delete: true})
		}

		plans = append(plans, saveZnodeValue(pathToSave), planOf(edit).withCaveat(caveat))
	}
	return sequence(plans...)
}

// subtreePaths returns the paths of a znode and all its descendants, parents first. Without a snapshot,
// it returns only path.
func (ab *actionBuilder) subtreePaths(path string) (paths []string) {
	if ab.facts.Snapshot == nil {
		return []string{path}
	}
	for z := range ab.facts.Snapshot.Below(path) {
		paths = append(paths, z.Path)
	}
	return paths
}

// znodeWriteChange returns a simulated change that writes data to a znode. The verb is znodeCreated or znodeSet.
func znodeWriteChange(verb, path string, data []byte) finding.Change {
	return finding.Change{Do: verb, Path: path, Data: new(string(data))}
}

// znodeUpsertChange returns a simulated change that writes data to the znode at path, creating the znode if necessary.
func (ab *actionBuilder) znodeUpsertChange(path string, data []byte) finding.Change {
	if ab.lookupZnode(path).Exists {
		return znodeWriteChange(znodeSet, path, data)
	}
	return znodeWriteChange(znodeCreated, path, data)
}
