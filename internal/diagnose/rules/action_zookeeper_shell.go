package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file builds zookeeper-shell.sh commands, whose syntax changed in Kafka 2.4.
//
// kstate often knows only a range of releases that the brokers may be running. So releases().Has
// means that they certainly run the given release or a later one, and its negation doesn't mean that
// they are older.

// saveZnodeValue returns a preparatory step that prints a znode, so that the operator can undo an edit.
func saveZnodeValue(path string) Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		description: "save the old value",
		command:     commandLine{program: zookeeperShellProgram, args: []string{"get", path}},
		preparatory: true,
	})
}

// versionedCommand returns a command that fails if the znode has changed since kstate read it:
//
//	set PATH DATA 7     (before Kafka 2.4)
//	set -v 7 PATH DATA  (Kafka 2.4 and later)
//
// If the release is unknown, the command uses the old syntax, which newer shells accept
// without checking the version. The new syntax would be riskier, because an old shell rejects it
// but still exits with status 0.
func (ab *actionBuilder) versionedCommand(verb, path string, data ...string) commandLine {
	args := append([]string{verb, path}, data...)
	switch version := ab.lookupZnode(path).Version; {
	case version == nil:
		// The znode's version is unknown, so there is nothing to check.
	case ab.releases().Has(model.IBP_2_4_IV0):
		args = slices.Insert(args, 1, "-v", fmt.Sprint(*version))
	default:
		args = append(args, fmt.Sprint(*version))
	}
	return commandLine{program: zookeeperShellProgram, args: args}
}

// versionCheckCaveat returns a warning that the shell may skip the version check in a command built by
// versionedCommand. It returns "" if the Kafka release is known well enough to choose the right syntax.
func (ab *actionBuilder) versionCheckCaveat() string {
	if ab.releases().Has(model.IBP_2_4_IV0) || ab.predatesKafka24() {
		return ""
	}
	return "in Kafka 2.4 and later, zookeeper-shell.sh checks the trailing version only if you pass it with -v"
}

// deleteZnodeCommand returns the command that deletes the znode at path, together with any children.
// It also returns a caveat if the right syntax depends on a Kafka release that isn't known.
func (ab *actionBuilder) deleteZnodeCommand(path string, hasChildren bool) (cmd commandLine, caveat string) {
	if !hasChildren {
		return ab.versionedCommand("delete", path), ab.versionCheckCaveat()
	}

	// Use the old name only if the brokers may be older than 2.4 and are certainly older than 3.0.
	if ab.mustAvoidKafka24Features() {
		return commandLine{program: zookeeperShellProgram, args: []string{"rmr", path}}, ""
	}

	deleteAll := commandLine{program: zookeeperShellProgram, args: []string{"deleteall", path}}
	if ab.releases().Has(model.IBP_2_4_IV0) {
		return deleteAll, ""
	}
	return deleteAll, "before Kafka 2.4, deleteall is called rmr"
}
