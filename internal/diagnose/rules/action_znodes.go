package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that edit znodes with zookeeper-shell.sh.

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

// writeChange returns a simulated change that writes data to a znode. The step is znodeCreated or znodeSet.
func writeChange(step, path string, data []byte) finding.Change {
	return finding.Change{Do: step, Path: path, Data: new(string(data))}
}

// upsertChange returns a simulated change that writes data to the znode at path, creating the znode if necessary.
func (ab *actionBuilder) upsertChange(path string, data []byte) finding.Change {
	if ab.lookup(path).Exists {
		return writeChange(znodeSet, path, data)
	}
	return writeChange(znodeCreated, path, data)
}

// versionedCommand returns a zookeeper-shell.sh command that fails if the znode has changed since kstate read it.
//
// Before Kafka 2.4, the shell takes the znode version as its last argument. Later releases take it
// with -v. If the release is unknown, the command uses the old syntax, which newer shells accept
// without checking the version. The new syntax would be riskier, because an old shell rejects it
// but still exits with status 0.
func (ab *actionBuilder) versionedCommand(verb, path string, data ...string) commandLine {
	args := append([]string{verb, path}, data...)
	switch version := ab.lookup(path).Version; {
	case version == nil:
		// The znode's version is unknown, so there is nothing to check.
	case !ab.releases().Has(model.IBP_2_4_IV0):
		args = append(args, fmt.Sprint(*version))
	default:
		args = slices.Insert(args, 1, "-v", fmt.Sprint(*version))
	}
	return commandLine{program: zookeeperShell, args: args}
}

// shellCaveat returns a warning that the shell may skip the version check in a command built by
// versionedCommand. It returns "" if the Kafka release is known well enough to choose the right syntax.
func (ab *actionBuilder) shellCaveat() string {
	if ab.releases().Has(model.IBP_2_4_IV0) || ab.predates24() {
		return ""
	}
	return "in Kafka 2.4 and later, zookeeper-shell.sh checks the trailing version only if you pass it with -v"
}

// saveValue returns a preparatory step that prints a znode, so that the operator can undo an edit.
func saveValue(path string) Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		words:       "save the old value",
		command:     commandLine{program: zookeeperShell, args: []string{"get", path}},
		preparatory: true,
	})
}

// write returns a plan that writes data to the znode at path. If data is nil, the operator must
// supply the value.
func (ab *actionBuilder) write(words, path string, data []byte) Plan {
	a := action{kind: EditZnode, verb: finding.ActionRun, words: words, path: path}
	if data != nil {
		a.dashboardCommands = []command.Command{command.WriteZnode{Path: path, Data: data}}
		a.changes = []finding.Change{ab.upsertChange(path, data)}
	}

	shown := blankValue
	if data != nil && len(data) <= maxArgumentBytes {
		shown = string(data)
	}

	plan := ab.editZnode(a, shown)
	if shown == blankValue {
		return plan.
			withCaveat("replace " + blankValue + " with the znode's full value, in single quotes").
			withCaveat(ab.znodeFormatHint(path))
	}
	if len(shown) > maxShownBytes {
		return plan.asOneStep(words)
	}
	return plan
}

// writeWithGaps is like actionBuilder.write, but the operator must fill in parts of the value. It takes
// two forms of the value: one to display, with the missing parts marked (shown), and one to use in
// simulations (standIn).
func (ab *actionBuilder) writeWithGaps(words, path, shown string, standIn []byte) Plan {
	if len(shown) > maxArgumentBytes {
		return ab.write(words, path, nil)
	}

	a := action{
		kind:    EditZnode,
		verb:    finding.ActionRun,
		words:   words,
		path:    path,
		changes: []finding.Change{ab.upsertChange(path, standIn)},
	}
	plan := ab.editZnode(a, shown)
	if len(shown) > maxShownBytes {
		return plan.asOneStep(words)
	}
	return plan
}

// editZnode returns a plan for action a with a command that writes value to the znode at a.path. If the
// znode exists, the plan saves the old value first.
func (ab *actionBuilder) editZnode(a action, value string) Plan {
	if !ab.lookup(a.path).Exists {
		a.command = commandLine{program: zookeeperShell, args: []string{"create", a.path, value}}
		return planOf(a)
	}
	a.command = ab.versionedCommand("set", a.path, value)
	return sequence(saveValue(a.path), planOf(a)).withCaveat(ab.shellCaveat())
}

// znodeFormatHint describes the expected format of the znode at path. It returns "" unless the znode holds a
// partition state, a topic or a config.
func (ab *actionBuilder) znodeFormatHint(path string) string {
	switch ref := znode.ParsePath(path); {
	case ref.Kind == znode.PartitionStateKind:
		return fmt.Sprintf(`a state has the form {"version":1,"controller_epoch":%d,"leader":L,"leader_epoch":E,"isr":[L,F]}`, ab.view.Epoch) +
			", where E is higher than the brokers' leader epoch"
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

// remove returns a plan that deletes the given znodes and all their descendants. It saves each
// znode's old value first.
func (ab *actionBuilder) remove(paths ...string) Plan {
	var steps []Plan
	for _, path := range paths {
		subtree := ab.subtree(path)
		hasChildren := len(subtree) > 1

		a := action{
			kind:    EditZnode,
			verb:    finding.ActionRun,
			words:   "delete " + path,
			path:    path,
			changes: []finding.Change{{Do: znodeDeleted, Path: path}},
		}
		var caveat string
		a.command, caveat = ab.deleteZnodeCommand(path, hasChildren)

		// The dashboard deletes one znode at a time, so children must go before their parents.
		for _, descendant := range slices.Backward(subtree) {
			a.dashboardCommands = append(a.dashboardCommands, command.WriteZnode{Path: descendant, Delete: true})
		}

		// A partition's znode is empty. The value worth saving is in its child, the state znode.
		toSave := path
		if znode.ParsePath(path).Kind == znode.TopicPartitionKind && hasChildren {
			toSave = subtree[1]
		}
		steps = append(steps, saveValue(toSave), planOf(a).withCaveat(caveat))
	}
	return sequence(steps...)
}

// deleteZnodeCommand returns the command that deletes the znode at path, together with any children.
// It also returns a caveat if the right syntax depends on a Kafka release that isn't known.
func (ab *actionBuilder) deleteZnodeCommand(path string, hasChildren bool) (cmd commandLine, caveat string) {
	if !hasChildren {
		return ab.versionedCommand("delete", path), ab.shellCaveat()
	}
	if ab.mayPredate24() {
		return commandLine{program: zookeeperShell, args: []string{"rmr", path}}, ""
	}
	if !ab.releases().Has(model.IBP_2_4_IV0) {
		caveat = "before Kafka 2.4, deleteall is called rmr"
	}
	return commandLine{program: zookeeperShell, args: []string{"deleteall", path}}, caveat
}

// subtree returns the paths of a znode and all its descendants, parents first. Without a snapshot,
// it returns only path.
func (ab *actionBuilder) subtree(path string) (paths []string) {
	if ab.facts.Snapshot == nil {
		return []string{path}
	}
	for z := range ab.facts.Snapshot.Below(path) {
		paths = append(paths, z.Path)
	}
	return paths
}

// rewrite returns a plan that edits a topic's znode. It calls change to modify each existing
// partition's assignment, then appends the added partitions. It preserves the znode's format version
// and any fields added by other Kafka distributions.
func (ab *actionBuilder) rewrite(
	words, topic string, change func(n int32, a *model.ReplicaAssignment), added ...znode.PartitionAssignment,
) Plan {
	// Without the znode's current JSON, the operator has to supply the whole value.
	path := znode.TopicPath(topic)
	if ab.facts.Snapshot == nil {
		return ab.write(words, path, nil)
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(ab.facts.Snapshot.Znodes.Znode(path).Data, &fields); err != nil {
		return ab.write(words, path, nil)
	}

	var assignment znode.TopicAssignment
	for n, p := range ab.view.Topic(topic).Partitions() {
		edited := znode.PartitionAssignment{Partition: n, ReplicaAssignment: *p.Assignment}
		change(n, &edited.ReplicaAssignment)
		assignment.Partitions = append(assignment.Partitions, edited)
	}
	assignment.Partitions = append(assignment.Partitions, added...)

	// Replace only fields that the znode already has, so that it keeps its format.
	var newFields map[string]json.RawMessage
	_ = json.Unmarshal(znode.EncodeTopic(assignment), &newFields) // EncodeTopic returns valid JSON
	for name, value := range newFields {
		if fields[name] != nil && name != "version" {
			fields[name] = value
		}
	}
	data, _ := json.Marshal(fields)
	return ab.write(words, path, data)
}

// createParent returns a preparatory step that creates an empty znode, to hold one that follows.
func createParent(path string) Plan {
	return planOf(action{
		kind:        EditZnode,
		verb:        finding.ActionRun,
		words:       "create " + path,
		command:     commandLine{program: zookeeperShell, args: []string{"create", path, ""}},
		preparatory: true,
	})
}
