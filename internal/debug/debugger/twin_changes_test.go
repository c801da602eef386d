package debugger_test

import (
	"fmt"
	"math/rand/v2"

	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The twin test (see twin_test.go) pauses a controller, and lets random changes happen to its cluster. This
// file draws those changes. They mirror what an operator can do in the lab, kstate's simulated cluster: the
// verbs of its scenario language, its broker behaviors and its injected faults. twin_coverage_test.go gives a
// reason for each one that has no generator here.

// changeArgs holds random arguments for a change. Each generator uses the ones that it needs.
type changeArgs struct {
	random   *rand.Rand
	broker   int32
	tp       model.TopicPartition
	replicas []int32
}

// newTopic is the name of a topic that doesn't exist at the start.
const newTopic = "d"

type generator func(changeArgs) clusterChange

// actionGenerators has the generator for each verb of the scenario language.
var actionGenerators = map[string]generator{
	"kill":    genKill,
	"start":   genStart,
	"shut":    genShutdown,
	"restart": genPowerCycle,
	"expire":  genSessionExpiry,
	"fail":    genDiskFailure,
	"repair":  genDiskRepair,
	"cut":     genCutOff,
	"heal":    genHealing,
	"make":    genBehavior,

	"produce":  always(produceRecords),
	"create":   genTopicCreation,
	"grow":     genNewPartition,
	"delete":   genDeletion,
	"reassign": genReassignment,
	"cancel":   genCancellation,
	"elect":    genElection,
	"write":    genRequestByZnode,
	"set":      genSetUnclean,
	"unset":    genUnsetUnclean,
}

var behaviorGenerators = map[command.Behavior]generator{
	command.Well:     always(replicateLogs),
	command.Lagging:  genLag,
	command.Refusing: genCutOff,
}

var faultGenerators = map[command.EffectKind]generator{
	command.AnswerCode: always(failNextStateWrite(model.CodeBadVersion)),     // ZooKeeper responds with an error
	command.LostBefore: always(failNextStateWrite(model.CodeConnectionLoss)), // the write never arrives
}

func allFaultKinds() (kinds []command.EffectKind) {
	const first, last = command.AnswerCode, command.DoFirst
	for kind := first; kind <= last; kind++ {
		kinds = append(kinds, kind)
	}
	return kinds
}

// randomChange returns a fault, one of the favored changes, or any action.
func randomChange(args changeArgs, favored []generator) clusterChange {
	const faultWeight, favoredWeight, anyActionWeight = 1, 5, 6

	var gen generator
	switch roll := args.random.IntN(faultWeight + favoredWeight + anyActionWeight); {
	case roll < faultWeight:
		gen = pickGenerator(args.random, allFaultKinds(), faultGenerators)
	case roll < faultWeight+favoredWeight:
		gen = pick(args.random, favored...)
	default:
		gen = pickGenerator(args.random, script.Actions(), actionGenerators)
	}
	return gen(args)
}

// pickGenerator draws from what the lab offers, and draws again until it hits something that has a generator.
func pickGenerator[K comparable](random *rand.Rand, inLab []K, generators map[K]generator) generator {
	for {
		if gen, ok := generators[pick(random, inLab...)]; ok {
			return gen
		}
	}
}

func always(change clusterChange) generator {
	return func(changeArgs) clusterChange { return change }
}

// Changes to a broker.

func genStart(args changeArgs) clusterChange         { return brokerStart(args.broker) }
func genSessionExpiry(args changeArgs) clusterChange { return brokerSessionExpiry(args.broker) }

// genKill stops a broker abruptly, with or without the loss of its latest records.
func genKill(args changeArgs) clusterChange {
	return pick(args.random, brokerKill(args.broker), brokerPowerLoss(args.broker))
}

func genShutdown(args changeArgs) clusterChange {
	return brokerChange(args.broker, "shuts down", (*twinCluster).shutDown)
}

func genPowerCycle(args changeArgs) clusterChange {
	return brokerChange(args.broker, "loses power and starts", (*twinCluster).powerCycle)
}

func genDiskFailure(args changeArgs) clusterChange {
	return brokerChange(args.broker, "has a disk failure", (*twinCluster).failDisk)
}

func genDiskRepair(args changeArgs) clusterChange {
	return brokerChange(args.broker, "has its disk repaired", (*twinCluster).repairDisk)
}

func genCutOff(args changeArgs) clusterChange {
	return brokerChange(args.broker, "is cut off from the controller", (*twinCluster).cutOff)
}

func genHealing(args changeArgs) clusterChange {
	return brokerChange(args.broker, "is healed", (*twinCluster).heal)
}

func genLag(args changeArgs) clusterChange {
	return brokerChange(args.broker, "stops fetching, and leaves the ISRs", (*twinCluster).fallBehind)
}

// genBehavior lets the followers catch up, makes a broker lag, or cuts it off from the controller.
func genBehavior(args changeArgs) clusterChange {
	gen := pickGenerator(args.random, command.Behaviors, behaviorGenerators)
	return gen(args)
}

// Requests of clients.

// genTopicCreation creates a new topic, or brings back one that may have been deleted.
func genTopicCreation(args changeArgs) clusterChange {
	return topicCreation(pick(args.random, newTopic, args.tp.Topic), args.replicas)
}

func genNewPartition(args changeArgs) clusterChange {
	text := fmt.Sprint(args.tp.Topic, " gets a partition on ", args.replicas)
	return newChange(text, func(c *twinCluster) { c.addPartition(args.tp.Topic, args.replicas) })
}

// genDeletion deletes a topic, or one of the znodes that hold a request.
func genDeletion(args changeArgs) clusterChange {
	topic := args.tp.Topic
	return pick(args.random,
		clientRequest("the deletion of "+topic, deleteTopicRequest(topic)),
		znodeDeletion(znode.DeleteTopicPath(topic)),
		znodeDeletion(znode.ReassignPartitionsPath),
		znodeDeletion(znode.PreferredReplicaElectionPath),
	)
}

func genReassignment(args changeArgs) clusterChange {
	target := model.ReassignmentTarget{TopicPartition: args.tp, Target: args.replicas}
	return clientRequest(fmt.Sprint(args.tp, " on ", args.replicas), reassignmentRequest(target))
}

func genCancellation(args changeArgs) clusterChange {
	cancel := model.ReassignmentTarget{TopicPartition: args.tp, Cancel: true}
	return clientRequest(fmt.Sprint("the cancellation for ", args.tp), reassignmentRequest(cancel))
}

func genElection(args changeArgs) clusterChange {
	kind := pick(args.random, model.PreferredElection, model.UncleanElection)
	return clientRequest(fmt.Sprint("an election: ", kind), &model.ElectLeaders{Type: kind})
}

// genRequestByZnode requests a reassignment or a preferred election through ZooKeeper.
func genRequestByZnode(args changeArgs) clusterChange {
	moves := []znode.PartitionReassignment{{TopicPartition: args.tp, Replicas: args.replicas}}
	partitions := []model.TopicPartition{args.tp}
	creation := pick(args.random,
		znodeCreation(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(moves)),
		znodeCreation(znode.PreferredReplicaElectionPath, znode.EncodePreferredReplicaElection(partitions)),
	)

	// Kafka's controller can't start with a request for a partition that never had a leader, so skip those.
	createIfHasState := func(c *twinCluster) {
		if c.state(args.tp) != nil {
			creation.do(c)
		}
	}
	return clusterChange{text: creation.text, do: createIfHasState, affectsRequests: true}
}

// Changes to unclean.leader.election.enable.

func genSetUnclean(args changeArgs) clusterChange {
	enabled := pick(args.random, true, false)
	if changesDefault(args.random) {
		return defaultUncleanSetting(enabled)
	}
	return topicUncleanSetting(args.tp.Topic, enabled)
}

func genUnsetUnclean(args changeArgs) clusterChange {
	if changesDefault(args.random) {
		return defaultUncleanSetting(false)
	}
	topic := args.tp.Topic
	return newChange("unclean election is unset for "+topic, func(c *twinCluster) { c.unsetTopicUnclean(topic) })
}

// changesDefault decides whether a config changes for the whole cluster, as it does one time in three.
func changesDefault(random *rand.Rand) bool { return pick(random, false, false, true) }
