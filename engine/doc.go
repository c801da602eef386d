// Package engine is Kafka's ZooKeeper-mode controller, written as a function: it proposes
// a step and waits for the result. It has Kafka's event queue, the election and failover of
// the controller, the state machines for partitions and replicas, the deletion of topics,
// the election of leaders, reassignments, and the batches of requests to brokers.
//
// It has no goroutines, channels, clock, random numbers, network or files. It learns
// everything from inputs and from the results of steps, so the same inputs and results
// always give the same steps.
//
// Between two events an engine is only data, and can be forked: both engines then go on
// independently, to find out what would happen. A fork takes microseconds (fork.go).
//
// It may import kstate/model, kstate/internal/util/cow, kstate/internal/util/permute and the standard library's pure packages.
//
// # Reading the code
//
// What mirrors Kafka has Kafka's name, and a comment that says so. Each type begins a file of its name:
//   - controller handles one event after the other, from the queue of eventManager. inputs.go turns watches and
//     responses into events, and controller_events.go has the method for each.
//   - topicDeletionManager leads a deletion from its marker to its end.
//   - partitionStateMachine and replicaStateMachine make the transitions. election.go has the four elections.
//   - requestBatch collects the requests to brokers, and channelManager sends them.
//   - controllerContext is the controller's memory, and zkClient its access to ZooKeeper.
//   - adminManager creates and deletes topics for clients, beside the events. Their requests wait in clients and
//     delayedAnswers.
//   - stepper turns all that these do into steps, and [Engine] hands those to its caller.
//
// A line that calls step can wait there for an hour. So can one that uses ZooKeeper, a batch, a channel or a timer,
// makes a transition, marks a topic, answers a client or logs, because those are steps. No other line can. Where Kafka
// throws an exception, there is an error value here. Don't use defer around a step: an abandoned event ends with the
// private panic of coroutine.go.
//
// # Running it
//
// Duties of the caller (package internal/debug/debugger):
//   - Use an Engine from one goroutine at a time.
//   - Settle only the step that At returns. The time in the Result must never go back.
//   - Check [Engine.Asides] after each input and step, and pass the result of each listed step
//     to [Engine.SettleAside]. Requests to create topics, delete topics and add partitions run
//     outside the event queue, so At never returns their steps.
//   - Answer a [model.Draw] with a new random UUID in Result.ID. The engine uses it for a topic
//     id or to place replicas.
//   - Give the Result of a Call one result for each op, in order, or none and a Code.
//     Never give it CONNECTIONLOSS: the environment must repeat the request instead.
//   - After the input SessionExpired, wait for the end of the Expire event. Then open the
//     next session and give the input SessionRenewed.
//   - With Config.Registration, set the session ids in Started and SessionRenewed. The
//     engine needs them to recognize and replace its registration from the last session.
//   - Close an engine that you no longer need: it may be in the middle of an event.
//
// Not obvious:
//   - A step that changes a state, such as MoveReplica, comes before the change. That is
//     why the screen can show a transition that is about to happen.
//   - The next ZooKeeper session waits for the end of the Expire event, as in Kafka
//     (beforeInitializingSession).
//   - With Config.Self, a controller that is not a broker lists itself among the live
//     brokers in UpdateMetadata. Otherwise brokers could not find it.
package engine
