package engine

import (
	"cmp"
	_ "embed"
	"maps"
	"runtime"
	"slices"
	"strings"

	"kstate/model"
)

// This file computes the call stack that Kafka's own controller would have at a step. The debugger
// displays these stacks and matches breakpoints against them.
//
// The engine's methods mirror Kafka's, so Kafka's call stack is a translation of the Go one. For
// example, a frame of (*controller).elect becomes "KafkaController.elect". Frames of functions that
// have no counterpart in Kafka are left out.

// methodsText lists the Kafka methods whose Go counterparts can take a step, one per line, as
// Class.method. If the counterpart isn't named as conventionalGoName expects, its name follows after a
// space. To regenerate the file, run: go test ./engine -run TestMethods -update
//
//go:embed methods.txt
var methodsText string

// goTypeOfClass maps each of Kafka's classes to the Go type that mirrors it.
var goTypeOfClass = map[string]string{
	"KafkaController":                      "controller",
	"DeletionClient":                       "controller",
	"ControllerContext":                    "controllerContext",
	"PartitionStateMachine":                "partitionStateMachine",
	"ZkPartitionStateMachine":              "partitionStateMachine",
	"ReplicaStateMachine":                  "replicaStateMachine",
	"ZkReplicaStateMachine":                "replicaStateMachine",
	"TopicDeletionManager":                 "topicDeletionManager",
	"AbstractControllerBrokerRequestBatch": "requestBatch",
	"ControllerChannelManager":             "channelManager",
	"KafkaZkClient":                        "zkClient",
	"KafkaApis":                            "adminManager",
	"AdminZkClient":                        "adminManager",
}

// conventionalGoName returns the conventional name of a Kafka method's Go counterpart, such as
// "(*controller).elect" for "KafkaController.elect".
func conventionalGoName(kafkaName string) string {
	class, method, _ := strings.Cut(kafkaName, ".")
	return "(*" + goTypeOfClass[class] + ")." + method
}

// kafkaNames maps the name of a Go function, as in runtime.Frame.Function, to Kafka's Class.method.
var kafkaNames = parseMethodsText(methodsText)

func parseMethodsText(text string) map[string]string {
	names := map[string]string{}
	for line := range strings.Lines(text) {
		kafkaName, goName, _ := strings.Cut(strings.TrimSpace(line), " ")
		if kafkaName == "#" {
			continue
		}
		goName = cmp.Or(goName, conventionalGoName(kafkaName))
		names["kstate/engine."+goName] = kafkaName
	}
	return names
}

// electionMethods lists the Kafka methods that decide each kind of leader election, innermost
// first. Their Go counterparts have already returned when the model.Elect step reports the verdict,
// so these names are added to the top of that step's call stack.
var electionMethods = map[model.Strategy][]string{
	model.OfflineStrategy: {
		"PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection",
		"Election.leaderForOffline",
	},
	model.OfflineUncleanStrategy: {
		"PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection",
		"Election.leaderForOffline",
	},
	model.ReassignStrategy: {
		"PartitionLeaderElectionAlgorithms.reassignPartitionLeaderElection",
		"Election.leaderForReassign",
	},
	model.PreferredStrategy: {
		"PartitionLeaderElectionAlgorithms.preferredReplicaPartitionLeaderElection",
		"Election.leaderForPreferredReplica",
	},
	model.ControlledShutdownStrategy: {
		"PartitionLeaderElectionAlgorithms.controlledShutdownPartitionLeaderElection",
		"Election.leaderForControlledShutdown",
	},
}

// The names of the two state machines' handleStateChanges methods. A model.CallStack appends the
// target state to them, as in "(OfflineReplica)".
const (
	partitionChangesMethod = "ZkPartitionStateMachine.handleStateChanges"
	replicaChangesMethod   = "ZkReplicaStateMachine.handleStateChanges"
)

// eventLoopMethod is the outermost call of every event in Kafka.
const eventLoopMethod = "ControllerEventThread.doWork"

// stackBetweenEvents is the call stack while no event is running.
var stackBetweenEvents = &model.CallStack{eventLoopMethod}

// Methods returns the sorted names of all Kafka methods that can appear in a [model.CallStack].
func Methods() []string {
	names := slices.AppendSeq([]string{eventLoopMethod}, maps.Values(kafkaNames))
	for _, methods := range electionMethods {
		names = append(names, methods...)
	}
	for _, state := range model.PartitionStates {
		names = append(names, partitionChangesMethod+"("+state.String()+")")
	}
	for _, state := range model.ReplicaStates {
		names = append(names, replicaChangesMethod+"("+state.String()+")")
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// A callSite holds the data that determines a step's call stack. It is the key in stepper.stacks.
type callSite struct {
	callers     [64]uintptr    // the return addresses of the coroutine, innermost first
	targetState string         // the state to which the latest batch of transitions leads
	strategy    model.Strategy // 0 unless the step is a model.Elect
}

// TraceCallStacks enables [Engine.CallStack], at a cost of about a microsecond per step. Forks don't
// inherit the setting.
func (e *Engine) TraceCallStacks() { e.stacks = map[callSite]*model.CallStack{} }

// CallStack returns the call stack that Kafka's controller would have at the pending step. By default,
// it describes the event thread. To get the stack of a running admin request instead, pass that
// request's ID (see [Engine.AdminSteps]).
//
// CallStack returns nil unless [Engine.TraceCallStacks] has been called.
func (e *Engine) CallStack(requestID uint64) *model.CallStack {
	if e.stacks == nil {
		return nil
	}

	co := e.eventCoroutine
	for _, request := range e.adminRequests {
		if request.requestID == requestID {
			co = request.coroutine
		}
	}
	if co == nil {
		return stackBetweenEvents
	}
	return co.stack
}

// recordCallStack sets co.stack for the step that co, the running coroutine, is about to propose.
func (st *stepper) recordCallStack(co *coroutine, step model.Step) {
	if batch, ok := step.(*model.OpenBatch); ok && batch.Target != "" {
		co.targetState = batch.Target
	}

	// Most steps move a replica, so it pays not to read the stack for each of them. Consecutive
	// moves have the same stack: one function moves all the replicas of a batch, and the next
	// batch begins with a step of another kind.
	_, movesReplica := step.(*model.MoveReplica)
	sameStack := movesReplica && co.movesReplica
	if !sameStack {
		co.stack = st.currentCallStack(step)
	}
	co.movesReplica = movesReplica
}

// currentCallStack translates the running coroutine's call stack at the given step.
func (st *stepper) currentCallStack(step model.Step) *model.CallStack {
	site := callSite{targetState: st.running.targetState}
	if election, ok := step.(*model.Elect); ok {
		site.strategy = election.Verdict.Strategy
	}
	const skipFrames = 4 // runtime.Callers, currentCallStack, recordCallStack and stepper.step
	depth := runtime.Callers(skipFrames, site.callers[:])

	stack := st.stacks[site]
	if stack == nil {
		inEvent := st.running == st.eventCoroutine
		stack = site.translate(depth, inEvent)
		st.stacks[site] = stack
	}
	return stack
}

// translate returns Kafka's call stack for the first depth entries of site.callers. inEvent is false for
// an admin request, which Kafka doesn't run on the event thread.
func (site *callSite) translate(depth int, inEvent bool) *model.CallStack {
	var stack model.CallStack
	if site.strategy != 0 {
		stack = append(stack, electionMethods[site.strategy]...)
	}

	// CallersFrames keeps its argument. The clone lets site stay on the caller's stack.
	frames := runtime.CallersFrames(slices.Clone(site.callers[:depth]))
	for {
		frame, more := frames.Next()
		switch name := kafkaNames[frame.Function]; name {
		case "":
			// The function has no counterpart in Kafka.
		case partitionChangesMethod, replicaChangesMethod:
			stack = append(stack, name+"("+site.targetState+")")
		default:
			stack = append(stack, name)
		}
		if !more {
			break
		}
	}

	if inEvent {
		stack = append(stack, eventLoopMethod)
	}
	// Several Go functions may share the work of one Kafka method. List that method once.
	return new(slices.Compact(stack))
}
