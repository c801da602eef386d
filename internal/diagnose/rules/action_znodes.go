package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"kstate/model"
)

// The steps of a copy that happen to a znode.
const (
	znodeCreated = "create"
	znodeSet     = "set"
	znodeDeleted = "delete"
)

// Limits in bytes for a znode's new value in a command.
const (
	maxDataShown = 2000    // nobody reads more
	maxArgument  = 130_000 // Linux runs no command with a longer one (MAX_ARG_STRLEN)
)

func writing(step, path string, data []byte) model.Change {
	return model.Change{Do: step, Path: path, Data: new(string(data))}
}

// upsertChange returns a simulated change that writes data to the znode at path, creating the znode if necessary.
func (pl *planner) upsertChange(path string, data []byte) model.Change {
	if pl.lookup(path).Exists {
		return writing(znodeSet, path, data)
	}
	return writing(znodeCreated, path, data)
}

// versionedCommand returns a zookeeper-shell.sh command that fails if the znode has changed since kstate read it.
//
// Before Kafka 2.4, the shell takes the znode version as its last argument. Later releases take it
// with -v. If the release is unknown, the command uses the old syntax, which newer shells accept
// without checking the version. The new syntax would be riskier, because an old shell rejects it
// but still exits with status 0.
func (pl *planner) versionedCommand(verb, path string, data ...string) command {
	args := append([]string{verb, path}, data...)
	switch version := pl.lookup(path).Version; {
	case version == nil:
	case !pl.release().Has(model.IBP_2_4_IV0):
		args = append(args, fmt.Sprint(*version))
	default:
		args = slices.Insert(args, 1, "-v", fmt.Sprint(*version))
	}
	return command{zookeeperShell, args}
}

// shellCaveat returns a warning that the shell may skip the version check in a command built by
// versioned. It returns "" if the Kafka release is known well enough to choose the right syntax.
func (pl *planner) shellCaveat() string {
	if pl.release().Has(model.IBP_2_4_IV0) || pl.predates24() {
		return ""
	}
	return "in Kafka 2.4 and later, zookeeper-shell.sh checks the trailing version only if you pass it with -v"
}

func saveValue(path string) Plan {
	return planOf(action{verb: model.ActionLook, words: "save the old value", preparatory: true, command: command{zookeeperShell, []string{"get", path}}})
}

// write returns a plan that writes data to the znode at path. If data is nil, the operator must
// supply the value.
func (pl *planner) write(words, path string, data []byte) Plan {
	a := action{kind: EditZnode, verb: model.ActionRun, words: words, path: path}
	shown := blankValue
	if data != nil {
		a.screen = []model.Command{model.WriteZnode{Path: path, Data: data}}
		a.changes = []model.Change{pl.upsertChange(path, data)}
		if len(data) <= maxArgument {
			shown = string(data)
		}
	}
	plan := pl.editZnode(a, shown)
	if shown == blankValue {
		return plan.noting("replace " + blankValue + " with the znode's full value, in single quotes").noting(pl.znodeFormatHint(path))
	}
	if len(shown) > maxDataShown {
		return plan.asOneStep(words)
	}
	return plan
}

// writeWithGaps is like planner.write, but the operator must fill in parts of the value. It takes
// two forms of the value: one to display, with the missing parts marked (shown), and one to use in
// simulations (standIn).
func (pl *planner) writeWithGaps(words, path, shown string, standIn []byte) Plan {
	a := action{kind: EditZnode, verb: model.ActionRun, words: words, path: path, changes: []model.Change{pl.upsertChange(path, standIn)}}
	if len(shown) > maxArgument {
		return pl.write(words, path, nil)
	}
	plan := pl.editZnode(a, shown)
	if len(shown) > maxDataShown {
		return plan.asOneStep(words)
	}
	return plan
}

// editZnode returns a plan for action a with a command that writes value to the znode at a.path. If the
// znode exists, the plan saves the old value first.
func (pl *planner) editZnode(a action, value string) Plan {
	if !pl.lookup(a.path).Exists {
		a.command = command{zookeeperShell, []string{"create", a.path, value}}
		return planOf(a)
	}
	a.command = pl.versionedCommand("set", a.path, value)
	return then(saveValue(a.path), planOf(a)).noting(pl.shellCaveat())
}

// znodeFormatHint describes the expected format of the znode at path. It returns "" unless the znode holds a
// partition state, a topic or a config.
func (pl *planner) znodeFormatHint(path string) string {
	switch ref := model.ParsePath(path); {
	case ref.Kind == model.PartitionStateZnode:
		return fmt.Sprintf(`a state has the form {"version":1,"controller_epoch":%d,"leader":L,"leader_epoch":E,"isr":[L,F]}`, pl.view.Epoch) +
			", where E is higher than the brokers' leader epoch"
	case ref.Kind == model.TopicZnode && pl.protocol().TopicIDs():
		return `a topic has the form {"version":3,"topic_id":"ID","partitions":{"0":[L,F]}}`
	case ref.Kind == model.TopicZnode:
		return `a topic has the form {"version":1,"partitions":{"0":[L,F]}}`
	case ref.Kind == model.ConfigEntityZnode && ref.Topic != "":
		return `a configuration has the form {"version":1,"config":{"retention.ms":"-1"}}: ` +
			"if you omit its retention or cleanup.policy settings, brokers may delete records when they next start"
	case ref.Kind == model.ConfigEntityZnode:
		return `a configuration has the form {"version":1,"config":{"KEY":"VALUE"}}`
	}
	return ""
}

// remove returns a plan that deletes the given znodes and all their descendants.
func (pl *planner) remove(paths ...string) Plan {
	var steps []Plan
	for _, path := range paths {
		a := action{kind: EditZnode, verb: model.ActionRun, words: "delete " + path, path: path, command: pl.versionedCommand("delete", path),
			changes: []model.Change{{Do: znodeDeleted, Path: path}}}
		subtree := pl.subtree(path)
		for _, below := range slices.Backward(subtree) {
			a.screen = append(a.screen, model.WriteZnode{Path: below, Delete: true})
		}
		caveat := ""
		switch {
		case len(subtree) <= 1:
			caveat = pl.shellCaveat()
		case pl.mayPredate24():
			a.command.args = []string{"rmr", path}
		default:
			a.command.args = []string{"deleteall", path}
			if !pl.release().Has(model.IBP_2_4_IV0) {
				caveat = "before Kafka 2.4, deleteall is called rmr"
			}
		}
		saved := path
		if model.ParsePath(path).Kind == model.TopicPartitionZnode && len(subtree) > 1 { // only its state has a value
			saved = subtree[1]
		}
		steps = append(steps, saveValue(saved), planOf(a).noting(caveat))
	}
	return then(steps...)
}

// subtree returns the paths of a znode and all its descendants, parents first. Without a snapshot,
// it returns only path.
func (pl *planner) subtree(path string) (paths []string) {
	if pl.facts.Snapshot == nil {
		return []string{path}
	}
	for z := range pl.facts.Snapshot.Below(path) {
		paths = append(paths, z.Path)
	}
	return paths
}

// rewrite returns a plan that edits a topic's znode. It calls the callback to modify each existing
// partition's assignment, then appends any new partitions. It preserves the znode's format version
// and any fields added by other Kafka distributions.
func (pl *planner) rewrite(words, topic string, change func(n int32, a *model.ReplicaAssignment), added ...model.PartitionAssignment) Plan {
	path := model.TopicPath(topic)
	var fields, changed map[string]json.RawMessage
	if pl.facts.Snapshot == nil || json.Unmarshal(pl.facts.Snapshot.Znodes.Znode(path).Data, &fields) != nil {
		return pl.write(words, path, nil)
	}
	var assignment model.TopicAssignment
	for n, p := range pl.view.Topic(topic).Partitions() {
		a := *p.Assignment
		change(n, &a)
		assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: a})
	}
	assignment.Partitions = append(assignment.Partitions, added...)
	_ = json.Unmarshal(model.EncodeTopic(assignment), &changed) // it is JSON
	for name, value := range changed {
		if fields[name] != nil && name != "version" {
			fields[name] = value
		}
	}
	data, _ := json.Marshal(fields)
	return pl.write(words, path, data)
}

func createParent(path string) Plan {
	return planOf(action{kind: EditZnode, verb: model.ActionRun, words: "create " + path, preparatory: true, command: command{zookeeperShell, []string{"create", path, ""}}})
}
