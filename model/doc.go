// Package model defines the nouns of Kafka's ZooKeeper-mode controller: a cluster's state, and the
// inputs, events, steps and requests through which the controller changes it. A type belongs here if
// the engine needs it. Like its subpackages, model holds only data and performs no I/O.
//
// What kstate builds on these nouns is in the subpackages, from the lowest layer to the highest:
//
//   - znode: Kafka's paths and formats in ZooKeeper
//   - command: what the operator asks for, and the plans that they confirm
//   - finding: problems, explanations and remedies
//   - history: the recorded inputs and steps
//   - frame: everything that the dashboard draws at one time
//
// # Clusters
//
// [TopicPartition] and [Replica] identify partitions and replicas. [PartitionState] and
// [ReplicaState] are the states of the controller's two state machines, and [PartitionGraph] and
// [ReplicaGraph] list the legal transitions.
//
// A [Cluster] holds the state of brokers, topics, partitions and replicas, like Kafka's
// ControllerContext. A [View] is a read-only snapshot of a Cluster. It shows either a controller's
// in-memory state or the state that kstate has derived from the znodes.
//
// # The controller
//
// The controller itself is in package kstate/engine. It receives an [Input] for each outside
// occurrence, such as a fired watch or a client's [Request], and queues an [Event] if there is work
// to do. It processes the event by proposing one [Step] at a time, such as a ZooKeeper call, a
// request to a broker or a state transition. The caller executes each step and returns its
// [Result].
//
// # Rules for callers
//
//   - Slices such as ISR and Replicas are immutable once they are stored in a Cluster or a step.
//     Replace them instead of modifying their elements.
//   - A Cluster must have only one writer. Use [Cluster.Freeze] to give readers a View that never changes.
//
// # Notes
//
//   - As in Kafka, a deleted topic can leave partition and replica states behind in a Cluster, with
//     Topic.Known set to false. If the topic is recreated, it gets stuck, also as in Kafka.
//     [Cluster.DropTopic] leaves nothing behind, but is only for clusters built from znodes.
//   - Replica lists can contain duplicates. [Without] removes every occurrence of an element,
//     whereas [Diff] removes one for each occurrence in its second argument, like Scala's diff.
//   - A Cluster updates its per-state and per-broker counts on every change, so drawing a screen
//     requires no recounting.
package model
