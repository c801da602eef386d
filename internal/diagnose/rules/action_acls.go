package rules

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/znode"
)

// showACL returns a preparatory step, described by words, that prints the ACL of the znode at path.
func showACL(words, path string) Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		words:       words,
		command:     commandLine{program: zookeeperShell, args: []string{"getAcl", path}},
		preparatory: true,
	})
}

// setACL returns a plan that restores access to an inaccessible znode (locked). The plan sets the
// ACL on path, which is that znode or an ancestor. The operator must supply the new ACL, because
// kstate doesn't store password hashes or decide who should have write access. See
// PrepRequestProcessor.pRequest2Txn in ZooKeeper.
func (ab *actionBuilder) setACL(words, path, locked string, options ...string) Plan {
	who := "ZooKeeper's super user"
	if admins := ab.facts.Snapshot.Granted(locked, "a"); admins != nil { // "a" is the ADMIN permission
		who = text.Printable(strings.Join(admins, ", ")) + " or " + who
	}

	save := showACL("save the current ACL", locked)
	args := slices.Concat([]string{"setAcl"}, options, []string{path, blankACL})
	set := planOf(action{verb: finding.ActionOther, words: words, command: commandLine{program: zookeeperShell, args: args}})
	verify := showACL("check the new ACL, because a rejected setAcl may still exit with 0", locked)

	return sequence(save, set, verify).
		withCaveat("setAcl needs the ADMIN permission, so run it as " + who).
		withCaveat("for a digest login, start the shell without a command and type addauth digest USER:PASSWORD before running setAcl").
		withCaveat("replace " + blankACL + " with an ACL such as sasl:kafka:cdrwa,world:anyone:r")
}

// openToBrokers returns a plan that gives the brokers write access to the given znode and all other
// znodes of the same topic. If the brokers may predate Kafka 2.4, the plan covers only the given
// znode, because the older zookeeper-shell.sh can't set ACLs recursively.
func (ab *actionBuilder) openToBrokers(locked string) Plan {
	path := znode.TopicPath(znode.ParsePath(locked).Topic)
	if ab.mayPredate24() {
		return ab.setACL("give all brokers write access to "+locked, locked, locked)
	}
	return ab.setACL("give all brokers write access to "+path+" and the znodes below it", path, locked, "-R")
}
