package migrate

import (
	"cmp"
	"slices"
)

// This file predicts the outcome of a migration from the findings of Check.
//
// The new KRaft controller takes over the znode /controller, copies the metadata from ZooKeeper to KRaft,
// and writes it back to ZooKeeper. Then the operator restarts the brokers. A finding does its harm at one
// of these stages, and the finding with the earliest stage determines the outcome.

// An Outcome is the predicted result of a migration.
type Outcome string

// The outcomes, which outcomeTexts explains.
const (
	GoesThrough      Outcome = "goes-through"
	Waits            Outcome = "waits"
	StopsControllers Outcome = "stops-controllers"
	Stuck            Outcome = "stuck-after-copy"
	Breaks           Outcome = "breaks-in-dual-write"
	DeletesTopics    Outcome = "deletes-topics"
	LosesACLs        Outcome = "loses-access-control"
	Unknown          Outcome = "unknown"
)

// outcomeTexts describes each outcome for the user.
var outcomeTexts = map[Outcome]string{
	GoesThrough:      "The migration goes through.",
	Waits:            "The migration would never begin: the new controllers would wait, and the old one would stay in charge.",
	StopsControllers: "The migration would leave the cluster without a controller: the new controllers would take over and then exit one after the other.",
	Stuck:            "The migration would get stuck halfway: the new controllers would take over, but the brokers would never hear from them.",
	Breaks:           "The migration would seem to work, then break as soon as you restart the brokers.",
	LosesACLs:        "The migration would switch access control off: users could do what no ACL allows.",
	DeletesTopics:    "The migration would delete topics.",
	Unknown:          "It is not known whether the migration goes through: kstate could not see all that it depends on.",
}

// describe returns a sentence that explains o.
func (o Outcome) describe() string { return cmp.Or(outcomeTexts[o], string(o)) }

// A stage is the point in a migration at which a finding takes effect.
type stage int

// The stages after harmless are in the order in which a migration passes them.
const (
	harmless stage = iota // the finding doesn't affect the outcome

	// The KRaft controller waits to take over /controller.
	beforeTakeover
	whileEpochTooLow // only until the new quorum's epoch exceeds the one in /controller

	// It copies the metadata to KRaft.
	copyingTopics
	copyingRest

	// It writes the metadata back to ZooKeeper.
	writingBackTopics
	deletingTopics // it deletes the topics that KRaft doesn't know
	writingBackRest

	// KRaft is in charge.
	topicLost      // the copy is complete, but a topic is missing in KRaft
	brokerRestarts // the operator restarts the brokers
	afterMigration // the cluster works, but without its access control
)

// outcomeByStage gives the outcome of a migration by the stage of its earliest finding.
var outcomeByStage = [...]Outcome{
	harmless:          GoesThrough,
	beforeTakeover:    Waits,
	whileEpochTooLow:  Waits,
	copyingTopics:     StopsControllers,
	copyingRest:       StopsControllers,
	writingBackTopics: Stuck,
	deletingTopics:    DeletesTopics,
	writingBackRest:   Stuck,
	topicLost:         DeletesTopics,
	brokerRestarts:    Breaks,
	afterMigration:    LosesACLs,
}

// predictOutcome returns the outcome of a migration with the given findings.
func predictOutcome(findings []Finding) Outcome {
	if earliest := earliestHarmfulStage(findings); earliest != harmless {
		return outcomeByStage[earliest]
	}
	if hasKind(findings, "kraft-controller-epoch-too-high") {
		return outcomeByStage[whileEpochTooLow]
	}
	if hasKind(findings, "no-permission") || hasKind(findings, "setting-not-known") {
		return Unknown
	}
	return GoesThrough
}

// earliestHarmfulStage returns the first stage at which a finding does lasting harm, or harmless if none does.
func earliestHarmfulStage(findings []Finding) stage {
	// If an earlier migration has left /migration behind, the controller takes the copy for done.
	copySkipped := hasKind(findings, "stale-migration-znode")

	var stages []stage
	for i := range findings {
		s := findings[i].stage
		switch {
		case s == harmless:
			continue
		case s == whileEpochTooLow:
			continue // it only delays the other findings
		case copySkipped && s == copyingRest:
			continue // the migration never passes this stage
		case copySkipped && s == copyingTopics:
			s = writingBackTopics // that is when the controller first reads the topics
		}
		stages = append(stages, s)
	}

	if len(stages) == 0 {
		return harmless
	}
	return slices.Min(stages)
}

// changesClusterBehaviour reports whether the cluster would run with other settings after the migration.
func changesClusterBehaviour(findings []Finding) bool {
	return hasKind(findings, "setting-differs") || hasKind(findings, "broker-files-differ")
}

// kafkaAcceptsFiles is the condition that applies whenever config files were checked, because kstate
// repeats only part of Kafka's validation.
const kafkaAcceptsFiles = "Kafka accepts these files"

// unverifiedConditions returns the conditions of the outcome GoesThrough that kstate can't verify. Each one
// completes the sentence "The migration would succeed only if ...".
func unverifiedConditions(findings []Finding, hasFiles bool) (conditions []string) {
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
