package migrate

import (
	"slices"
	"strings"
)

// A Severity says how serious a finding is. It is determined by the finding's kind.
type Severity string

// The severities, worst first.
const (
	Error   Severity = "error"   // the migration fails, hangs or destroys something
	Warning Severity = "warning" // something is lost or behaves differently
	Note    Severity = "note"    // good to know
)

// A subjectKind says what a kind of finding is about. The documentation shows its value.
type subjectKind string

const (
	aboutTopic        subjectKind = "topic"
	aboutPartition    subjectKind = "partition"
	aboutPath         subjectKind = "path"
	aboutBroker       subjectKind = "broker"
	aboutBrokerOrFile subjectKind = "broker or file"
	aboutFile         subjectKind = "file"
	aboutControllers  subjectKind = "controllers"
	aboutIdentity     subjectKind = "identity"
	aboutVersion      subjectKind = "version"
)

// mayBeFile reports whether the subject can be a properties file.
func (k subjectKind) mayBeFile() bool { return k == aboutFile || k == aboutBrokerOrFile }

// A rule defines a kind of finding. In its texts, %s stands for the subject.
type rule struct {
	kind        string
	severity    Severity
	stage       stage       // the default; a finding may override it
	subject     subjectKind // what the finding is about
	textForOne  string      // describes the finding for one subject
	textForMany string      // describes the finding for several subjects, which %s lists
	effect      string      // the effect on the migration
	fix         string      // what to do before migrating
}

// kinds lists all kinds of findings, in the order in which they are reported. The table in
// docs/migration-reference.md is generated from it.
var kinds = slices.Concat(errorKinds, warningKinds, noteKinds)

// kindsEndangeredByElection lists the findings about topics that the next ZooKeeper-mode controller
// may empty. They come first in kinds, because repairTopicsFirst refers to "the topics above".
var kindsEndangeredByElection = []string{"topic-without-id", "topic-id-differs", "topic-znode-unreadable"}

// kindsFixedByElection lists the findings whose fix makes another broker the controller, perhaps
// through a restart.
var kindsFixedByElection = []string{
	"stale-migration-znode", "kraft-controller-epoch-too-high", "controller-znode-unreadable",
	"controller-epoch-missing", "no-broker-registered", "broker-registration-persistent",
	"broker-znode-unreadable", "broker-lacks-inter-broker-listener", "partition-without-state",
	"protocol-too-old", "protocols-differ", "state-epoch-above-controller-epoch",
}

const repairTopicsFirst = "First write back what the topics above have lost, because this elects a new controller. "

// rulesAfterTakeover holds the rules, by kind, that apply once a KRaft controller owns /controller.
// That controller may be running, so nobody may change znodes. Therefore only the fixes for files
// remain, apart from the advice in askStatus.
var rulesAfterTakeover = buildRulesAfterTakeover()

func buildRulesAfterTakeover() map[string]*rule {
	byKind := map[string]*rule{}
	for _, r := range kinds {
		if !r.subject.mayBeFile() {
			r.fix = ""
		}
		byKind[r.kind] = &r
	}

	for _, texts := range textsAfterTakeover {
		r := byKind[texts.kind]
		r.textForOne = texts.textForOne
		r.textForMany = texts.textForMany
		r.effect = texts.effect
		r.fix = texts.fix
	}
	return byKind
}

// textsAfterTakeover replaces the texts that would be wrong after the takeover.
var textsAfterTakeover = []rule{
	{
		kind:       "stale-migration-znode",
		textForOne: "%s shows that a migration has begun",
		effect:     "New controllers would take it for their own: they would copy nothing, and then delete every topic that they don't know, which is all of them.",
	},
	{
		kind:       "kraft-controller-epoch-too-high",
		textForOne: "%s belongs to a KRaft controller",
		effect:     "A new quorum can't take over until its epoch is higher than that controller's.",
		fix:        askStatus,
	},
	{
		kind:       "no-broker-registered",
		textForOne: "No broker is registered in ZooKeeper",
		effect:     "That is normal once all brokers run in KRaft mode. Otherwise they are down.",
	},
	{
		kind:        "broker-not-registered",
		textForOne:  "Broker %s is not registered in ZooKeeper",
		textForMany: "Brokers are not registered in ZooKeeper: %s",
		effect:      "That is normal for a broker in KRaft mode. Otherwise it is down.",
	},
}

const askStatus = "Check the migration's progress: kstate migrate status. Only if you have abandoned it, roll it back (kstate migrate " +
	"back), and check again."

// ruleOf returns the rule for a kind of finding. It panics if there is none.
func ruleOf(kind string) *rule {
	for i := range kinds {
		if kinds[i].kind == kind {
			return &kinds[i]
		}
	}
	panic("migrate: no rule for " + kind) // a misspelt kind; the test of all rules finds it
}

// text describes the finding for one subject.
func (r *rule) text(subject string) string { return strings.Replace(r.textForOne, "%s", subject, 1) }
