package debugger_test

import (
	"fmt"
	"math/rand/v2"

	"kstate/internal/lab/script"
	"kstate/model"
)

// This file generates the random changes that happen to a cluster during the pause of the twin test (see
// twin_test.go). They mirror what the lab, kstate's simulated cluster, can do: its scenario actions, its
// broker behaviors and its faults.

// A clusterChange can be applied to both twins. It makes no random choices of its own.
type clusterChange struct {
	text string // describes it in the trace
	do   func(*twinCluster)
}

// changeArgs holds random arguments for a change. Each generator uses the ones that it needs.
type changeArgs struct {
	random   *rand.Rand
	broker   int32
	tp       model.TopicPartition
	replicas []int32
}

type generator func(changeArgs) clusterChange

// randomChange returns a fault, one of the favored actions, or any action.
func randomChange(args changeArgs, favoredActions []string) clusterChange {
	const faultWeight, favoredWeight, anyActionWeight = 1, 5, 6

	switch roll := args.random.IntN(faultWeight + favoredWeight + anyActionWeight); {
	case roll < faultWeight:
		return generate(args, allFaultKinds(), faultGenerators)
	case roll < faultWeight+favoredWeight:
		return generate(args, favoredActions, actionGenerators)
	default:
		return generate(args, script.Actions(), actionGenerators)
	}
}

// generate picks one of the keys that has a generator, and runs that generator.
func generate[K comparable](args changeArgs, keys []K, generators map[K]generator) clusterChange {
	for {
		if gen := generators[pick(args.random, keys...)]; gen != nil {
			return gen(args)
		}
	}
}

// The verbs of the lab's scenario language.
const (
	killAction          = "kill"
	startAction         = "start"
	shutDownAction      = "shut"
	restartAction       = "restart"
	expireSessionAction = "expire"
	failDiskAction      = "fail"
	repairDiskAction    = "repair"
	cutOffAction        = "cut"
	healAction          = "heal"
	lagOrCatchUpAction  = "make"
	produceAction       = "produce"
	createTopicAction   = "create"
	addPartitionAction  = "grow"
	deleteAction        = "delete"
	reassignAction      = "reassign"
	cancelAction        = "cancel"
	electAction         = "elect"
	znodeRequestAction  = "write"
	setUncleanAction    = "set"
	unsetUncleanAction  = "unset"
)

var actionGenerators = map[string]generator{
	killAction:          genKill,
	startAction:         genStart,
	shutDownAction:      genShutdown,
	restartAction:       onBroker("broker %d loses power and starts", (*twinCluster).powerCycle),
	expireSessionAction: genSessionExpiry,
	failDiskAction:      onBroker("the disk of broker %d fails", (*twinCluster).failDisk),
	repairDiskAction:    onBroker("the disk of broker %d is repaired", (*twinCluster).repairDisk),
	cutOffAction:        genCutOff,
	healAction:          onBroker("broker %d is healed", (*twinCluster).heal),
	lagOrCatchUpAction:  genBehavior,

	produceAction:      always(produceRecords),
	createTopicAction:  genTopicCreation,
	addPartitionAction: genNewPartition,
	deleteAction:       genDeletion,
	reassignAction:     genReassignment,
	cancelAction:       genCancellation,
	electAction:        genElection,
	znodeRequestAction: genRequestByZnode,
	setUncleanAction:   genSetUnclean,
	unsetUncleanAction: genUnsetUnclean,
}

var behaviorGenerators = map[model.Behavior]generator{
	model.Well:     always(replicateLogs),
	model.Lagging:  onBroker("broker %d stops fetching, and leaves the ISRs", (*twinCluster).fallBehind),
	model.Refusing: genCutOff,
}

var faultGenerators = map[model.EffectKind]generator{
	model.AnswerCode: always(failNextStateWrite(model.CodeBadVersion)),
	model.LostBefore: always(failNextStateWrite(model.CodeConnectionLoss)),
}

func allFaultKinds() (kinds []model.EffectKind) {
	for kind := model.AnswerCode; kind <= model.DoFirst; kind++ {
		kinds = append(kinds, kind)
	}
	return kinds
}

// Generators.

func always(change clusterChange) generator {
	return func(changeArgs) clusterChange { return change }
}

// onBroker returns a generator for a change that calls do with the broker's ID, which also fills in format.
func onBroker(format string, do func(*twinCluster, int32)) generator {
	return func(args changeArgs) clusterChange {
		return clusterChange{fmt.Sprintf(format, args.broker), func(c *twinCluster) { do(c, args.broker) }}
	}
}

var (
	genStart         = onBroker("broker %d starts", (*twinCluster).start)
	genShutdown      = onBroker("broker %d shuts down", (*twinCluster).shutDown)
	genCrash         = onBroker("broker %d is killed", (*twinCluster).kill)
	genPowerLoss     = onBroker("broker %d loses power", (*twinCluster).cutPower)
	genSessionExpiry = onBroker("broker %d gets a new session", (*twinCluster).renewSession)
	genCutOff        = onBroker("broker %d is cut off from the controller", (*twinCluster).cutOff)
)

func genBehavior(args changeArgs) clusterChange {
	return generate(args, model.Behaviors, behaviorGenerators)
}

func genKill(args changeArgs) clusterChange {
	return pick(args.random, genCrash(args), genPowerLoss(args))
}

func genTopicCreation(args changeArgs) clusterChange {
	return topicCreation(pick(args.random, "d", args.tp.Topic), args.replicas)
}

func genNewPartition(args changeArgs) clusterChange {
	text := fmt.Sprint(args.tp.Topic, " gets a partition on ", args.replicas)
	return clusterChange{text, func(c *twinCluster) { c.addPartition(args.tp.Topic, args.replicas) }}
}

// genDeletion deletes a topic, or one of the znodes that hold a request.
func genDeletion(args changeArgs) clusterChange {
	topic := args.tp.Topic
	return pick(args.random,
		clientRequest("the deletion of "+topic, deleteTopicRequest(topic)),
		znodeDeletion(model.DeleteTopicPath(topic)),
		znodeDeletion(model.ReassignPartitionsPath),
		znodeDeletion(model.PreferredReplicaElectionPath),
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
	moves := []model.PartitionReassignment{{TopicPartition: args.tp, Replicas: args.replicas}}
	partitions := []model.TopicPartition{args.tp}
	creation := pick(args.random,
		znodeCreation(model.ReassignPartitionsPath, model.EncodeReassignPartitions(moves)),
		znodeCreation(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(partitions)),
	)
	return clusterChange{creation.text, func(c *twinCluster) {
		// As in Kafka, a request for a partition that never had a leader would keep any controller from starting.
		if c.state(args.tp) != nil {
			creation.do(c)
		}
	}}
}

func genSetUnclean(args changeArgs) clusterChange {
	return genUncleanConfig(args, pick(args.random, "true", "false"))
}

func genUnsetUnclean(args changeArgs) clusterChange { return genUncleanConfig(args, "") }

// genUncleanConfig sets unclean.leader.election.enable, usually for the topic and otherwise as the default.
func genUncleanConfig(args changeArgs, value string) clusterChange {
	topic := pick(args.random, args.tp.Topic, args.tp.Topic, clusterDefault)
	text := fmt.Sprintf("unclean election of %q is set to %q", topic, value)
	return clusterChange{text, func(c *twinCluster) { c.setUnclean(topic, value) }}
}

// Changes that involve no random choice.

var (
	replicateLogs  = clusterChange{"the followers fetch, and the leaders change their ISRs", (*twinCluster).replicate}
	produceRecords = clusterChange{"a record is written", (*twinCluster).produce}
)

func clientRequest(what string, request model.Request) clusterChange {
	return clusterChange{"a client asks for " + what, func(c *twinCluster) { c.sendAdminRequest(request) }}
}

func deleteTopicRequest(topic string) model.Request {
	return &model.DeleteTopics{
		Version:  5,
		Mutation: model.Mutation{TimeoutMillis: 60_000},
		Topics:   []model.TopicOrID{{Topic: topic}},
	}
}

func topicCreation(topic string, replicas []int32) clusterChange {
	text := fmt.Sprint(topic, " is created if it is missing, on ", replicas)
	return clusterChange{text, func(c *twinCluster) { c.createTopic(topic, replicas) }}
}

func znodeCreation(path string, data []byte) clusterChange {
	text := fmt.Sprintf("%s is created with %s", path, data)
	return clusterChange{text, func(c *twinCluster) { c.createZnode(path, data) }}
}

func znodeDeletion(path string) clusterChange {
	return clusterChange{path + " is deleted", func(c *twinCluster) { c.deleteZnode(path) }}
}

// failNextStateWrite makes the controller's next write to a partition state znode fail with code.
func failNextStateWrite(code model.Code) clusterChange {
	return clusterChange{fmt.Sprint("the next write of a state gets ", code), func(c *twinCluster) {
		c.world.Fault = func(call *model.Call) *model.Result {
			if !call.Writes() || !isStateWrite(call.Ops[0]) {
				return nil
			}
			c.world.Fault = nil

			failed := &model.Result{Ops: make([]model.OpResult, len(call.Ops))}
			for i := range failed.Ops {
				failed.Ops[i].Code = code
			}
			return failed
		}
	}}
}
