package rules

import (
	"slices"
	"strings"

	"kstate/model"
)

func showACL(words, path string) Plan {
	return planOf(action{verb: model.ActionLook, words: words, preparatory: true, command: command{zookeeperShell, []string{"getAcl", path}}})
}

// setACL leaves the list to a person: kstate keeps no password hashes, and does not decide who may write.
// locked is the znode whose list is in the way. ZooKeeper: PrepRequestProcessor.pRequest2Txn.
func (pl *planner) setACL(words, path, locked string, options ...string) Plan {
	who := "ZooKeeper's super user"
	if admins := pl.facts.Snapshot.Granted(locked, "a"); admins != nil {
		who = model.Printable(strings.Join(admins, ", ")) + " or " + who
	}
	set := action{verb: model.ActionOther, words: words,
		command: command{zookeeperShell, slices.Concat([]string{"setAcl"}, options, []string{path, blankACL})}}
	return then(showACL("save the current ACL", locked), planOf(set), showACL("check the new ACL, because a rejected setAcl may still exit "+
		"with 0", locked)).
		noting("setAcl needs the ADMIN permission, so run it as " + who).
		noting("for a digest login, start the shell without a command and type addauth digest USER:PASSWORD before running setAcl").
		noting("replace " + blankACL + " with an ACL such as sasl:kafka:cdrwa,world:anyone:r")
}

// openToBrokers is for the whole topic of a locked znode. The shell of Kafka before 2.4 changes only one znode at a time.
func (pl *planner) openToBrokers(locked string) Plan {
	path := model.TopicPath(model.ParsePath(locked).Topic)
	if pl.mayPredate24() {
		return pl.setACL("give all brokers write access to "+locked, locked, locked)
	}
	return pl.setACL("give all brokers write access to "+path+" and the znodes below it", path, locked, "-R")
}
