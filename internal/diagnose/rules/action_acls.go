package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that read and change a znode's ACL with zookeeper-shell.sh.

// openToBrokers returns a plan that gives the brokers write access to the znode at deniedPath and to all
// other znodes of the same topic.
func (ab *actionBuilder) openToBrokers(deniedPath string) Plan {
	// Before Kafka 2.4, the shell can't set ACLs recursively, so the plan covers only the one znode.
	if ab.mustAvoidKafka24Features() {
		description := fmt.Sprintf("give all brokers write access to %s", deniedPath)
		return ab.setACL(description, deniedPath, deniedPath)
	}

	topicPath := znode.TopicPath(znode.ParsePath(deniedPath).Topic)
	description := fmt.Sprintf("give all brokers write access to %s and the znodes below it", topicPath)
	return ab.setACL(description, topicPath, deniedPath, "-R")
}

// setACL returns a plan that restores access to the znode at deniedPath. It runs setAcl with the given flags on
// targetPath, which is that znode or an ancestor.
//
// The operator must type the new ACL in place of aclPlaceholder, because kstate doesn't store password hashes or
// decide who should have write access.
func (ab *actionBuilder) setACL(description, targetPath, deniedPath string, flags ...string) Plan {
	args := slices.Concat([]string{"setAcl"}, flags, []string{targetPath, aclPlaceholder})

	save := showACL("save the current ACL", deniedPath)
	set := planOf(action{
		verb:        finding.ActionOther,
		description: description,
		command:     commandLine{program: zookeeperShellProgram, args: args},
	})
	verify := showACL("check the new ACL, because a rejected setAcl may still exit with 0", deniedPath)

	return sequence(save, set, verify).withCaveat(
		ab.aclAdminCaveat(deniedPath),
		"for a digest login, start the shell without a command and type addauth digest USER:PASSWORD before running setAcl",
		fmt.Sprintf("replace %s with an ACL such as sasl:kafka:cdrwa,world:anyone:r", aclPlaceholder),
	)
}

// aclAdminCaveat returns a caveat that says who may change the ACL of the znode at path. See
// PrepRequestProcessor.pRequest2Txn in ZooKeeper.
func (ab *actionBuilder) aclAdminCaveat(path string) string {
	const adminPermission = "a" // as in "cdrwa"
	admins := ab.facts.Snapshot.Granted(path, adminPermission)
	if admins == nil {
		return "setAcl needs the ADMIN permission, so run it as ZooKeeper's super user"
	}
	return fmt.Sprintf("setAcl needs the ADMIN permission, so run it as %s or ZooKeeper's super user",
		text.Printable(strings.Join(admins, ", ")))
}

// showACL returns a plan that runs getAcl on the znode at path. The step only supports another one, so a
// remedy's summary omits it.
func showACL(description, path string) Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		description: description,
		command:     commandLine{program: zookeeperShellProgram, args: []string{"getAcl", path}},
		preparatory: true,
	})
}
