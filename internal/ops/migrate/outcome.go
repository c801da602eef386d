package migrate

import "slices"

// This file predicts the outcome of a migration from the findings. Each fault takes effect at some
// stage, and the migration ends at the earliest of those.

// A stage is the point in a migration at which a fault takes effect. The earliest fault determines
// the outcome.
type stage int

// The stages after harmless are in the order in which a migration passes them.
const (
	harmless          stage = iota // the fault doesn't affect the outcome
	beforeTakeover                 // before the KRaft controller takes over /controller
	whileEpochTooLow               // like beforeTakeover, but only until the new quorum's epoch is higher
	copyingTopics                  // topics are copied to KRaft; see predictOutcome for a skipped copy
	copyingRest                    // everything else is copied
	writingBackTopics              // topics are written back to ZooKeeper
	deletingTopics                 // topics that KRaft doesn't know are deleted from ZooKeeper
	writingBackRest                // everything else is written back
	topicLost                      // the copy is complete, but a topic is missing in KRaft
	brokerRestarts                 // the brokers are restarted
	afterMigration                 // the cluster works, but without its access control
)

// An Outcome is the predicted result of a migration.
type Outcome string

const (
	GoesThrough   Outcome = "goes-through"
	Waits         Outcome = "waits"
	StopsControl  Outcome = "stops-controllers"
	Stuck         Outcome = "stuck-after-copy"
	Breaks        Outcome = "breaks-in-dual-write"
	DeletesTopics Outcome = "deletes-topics"
	LosesACLs     Outcome = "loses-access-control"
	Unknown       Outcome = "unknown"
)

// outcomeByStage gives the outcome of a migration whose first fault takes effect at a stage.
var outcomeByStage = [...]Outcome{
	harmless:          GoesThrough,
	beforeTakeover:    Waits,
	whileEpochTooLow:  Waits,
	copyingTopics:     StopsControl,
	copyingRest:       StopsControl,
	writingBackTopics: Stuck,
	deletingTopics:    DeletesTopics,
	writingBackRest:   Stuck,
	topicLost:         DeletesTopics,
	brokerRestarts:    Breaks,
	afterMigration:    LosesACLs,
}

// predictOutcome returns the outcome of the fault that takes effect first.
func predictOutcome(findings []Finding) Outcome {
	copySkipped := hasKind(findings, "stale-migration-znode")
	earliest := harmless
	for i := range findings {
		at := findings[i].stage
		if at == harmless || at == whileEpochTooLow { // the latter only delays the other faults
			continue
		}

		// Without a copy, topics are first read when they are written back, and faults in the rest
		// of the copy have no effect.
		if copySkipped && at == copyingRest {
			continue
		}
		if copySkipped && at == copyingTopics {
			at = writingBackTopics
		}

		if earliest == harmless || at < earliest {
			earliest = at
		}
	}

	switch {
	case earliest != harmless:
		return outcomeByStage[earliest]
	case hasKind(findings, "kraft-controller-epoch-too-high"):
		return outcomeByStage[whileEpochTooLow]
	case hasKind(findings, "no-permission"), hasKind(findings, "setting-not-known"):
		return Unknown
	}
	return GoesThrough
}

// kafkaAcceptsFiles is a condition of every good outcome that rests on config files, because kstate
// repeats only a few of Kafka's rules for them.
const kafkaAcceptsFiles = "Kafka accepts these files"

// conditionsOf returns what kstate can't verify, although a good outcome depends on it. Each condition
// is worded to follow "if".
func conditionsOf(findings []Finding, hasFiles bool) (conditions []string) {
	if hasKind(findings, "controller-user-refused") {
		conditions = append(conditions, "the brokers accept the controllers' user")
	}
	if slices.ContainsFunc(findings, func(f Finding) bool { return f.Setting == zooKeeperTLSSetting }) {
		conditions = append(conditions, "the controllers can connect to ZooKeeper")
	}
	if hasKind(findings, "voter-port-differs") {
		conditions = append(conditions, "the nodes reach the controllers")
	}
	if hasFiles {
		conditions = append(conditions, kafkaAcceptsFiles)
	}
	return conditions
}

// outcomeTexts describes each outcome for the user.
var outcomeTexts = []struct {
	outcome Outcome
	text    string
}{
	{GoesThrough, "The migration goes through."},
	{Waits, "The migration would never begin: the new controllers would wait, and the old one would stay in charge."},
	{StopsControl, "The migration would leave the cluster without a controller: the new controllers would take over and then exit one " +
		"after the other."},
	{Stuck, "The migration would get stuck halfway: the new controllers would take over, but the brokers would never hear from them."},
	{Breaks, "The migration would seem to work, then break as soon as you restart the brokers."},
	{LosesACLs, "The migration would switch access control off: users could do what no ACL allows."},
	{DeletesTopics, "The migration would delete topics."},
	{Unknown, "It is not known whether the migration goes through: kstate could not see all that it depends on."},
}
