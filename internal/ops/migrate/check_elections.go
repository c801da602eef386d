package migrate

import "slices"

// Some fixes that Check suggests make another broker the controller in ZooKeeper mode. A new controller
// may empty a topic whose ID it can't load. So if there is such a topic, those fixes must wait until it
// is repaired.

// kindsEndangeredByElection lists the findings about topics whose ID in ZooKeeper is missing, wrong or
// unreadable. They come first in a report, so that the other findings can refer to "the topics above".
var kindsEndangeredByElection = []string{"topic-without-id", "topic-id-differs", "topic-znode-unreadable"}

// kindsFixedByElection lists the findings whose fix makes another broker the controller, perhaps
// through a restart.
var kindsFixedByElection = []string{
	"stale-migration-znode", "kraft-controller-epoch-too-high", "controller-znode-unreadable",
	"controller-epoch-missing", "no-broker-registered", "broker-registration-persistent",
	"broker-znode-unreadable", "broker-lacks-inter-broker-listener", "partition-without-state",
	"protocol-too-old", "protocols-differ", "state-epoch-above-controller-epoch",
}

// electionEndangersTopics reports whether the findings name a topic that a new controller might empty.
// A topic that is marked for deletion has nothing to lose.
func (c *checker) electionEndangersTopics() bool {
	return slices.ContainsFunc(c.findings, func(f Finding) bool {
		return slices.Contains(kindsEndangeredByElection, f.Kind) && !c.isMarkedForDeletion(f.Subject)
	})
}

// prefixFixesThatElect starts each fix that elects a new controller with the advice to repair the
// endangered topics first.
func prefixFixesThatElect(findings []Finding) {
	const advice = "First write back what the topics above have lost, because this elects a new controller. "
	for i := range findings {
		f := &findings[i]
		if f.Fix != "" && slices.Contains(kindsFixedByElection, f.Kind) {
			f.Fix = advice + f.Fix
		}
	}
}
