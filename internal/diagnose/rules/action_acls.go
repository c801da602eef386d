package rules

import (
	"slices"

	"kstate/model"
)

func showACL(words, path string) Plan {
	return planOf(action{verb: model.ActionLook, words: words, preparatory: true, command: command{zookeeperShell, []string{"getAcl", path}}})
}

// setACL leaves the list to a person: kstate keeps no password hashes, and does not decide who may write.
func setACL(words, path string, options ...string) Plan {
	set := action{verb: model.ActionOther, words: words, command: command{zookeeperShell, slices.Concat([]string{"setAcl"}, options, []string{path, placeholder})}}
	return then(showACL("save the old list", path), planOf(set)).noting("a list has the form sasl:kafka:cdrwa,world:anyone:r")
}

// openToBrokers is for a whole subtree. The shell of Kafka before 2.4 changes only one znode at a time.
func (c *Checker) openToBrokers(path string) Plan {
	words := "let all brokers write " + path + " and the znodes below it"
	if c.mayPredate24() {
		return setACL(words+", with this command for each", path)
	}
	return setACL(words, path, "-R")
}
