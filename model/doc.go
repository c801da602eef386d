// Package model defines the data types shared by all parts of kstate, a debugger for Kafka's
// ZooKeeper-mode controller. It contains only data and the functions that operate on it, and
// performs no I/O.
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
// Functions such as [TopicPath], [DecodePartitionState] and [EncodePartitionState] build znode
// paths and convert znode data to and from Kafka's formats.
//
// # The controller
//
// The controller itself is in package kstate/engine. It receives an [Input] for each outside
// occurrence, such as a fired watch or a client's [Request], and queues an [Event] if there is work
// to do. It processes the event by proposing one [Step] at a time, such as a ZooKeeper call, a
// request to a broker or a state transition. The caller executes each step and returns its
// [Result]. A [History] records the inputs and steps.
//
// # Diagnosis
//
// A [Finding] describes a problem in a cluster, and a [Remedy] describes a way to fix it. An
// [Explanation] gives the causes and evidence for the state of one [Subject], such as a partition.
// A [Plan] describes a change to a real cluster so that the operator can review it first. kstate
// tests remedies and plans by simulating them on a copy of the cluster.
//
// # The dashboard
//
// The dashboard (package kstate/ui) draws a [Frame], an immutable snapshot of everything on screen,
// and sends a [Command] for each of the operator's actions. The frame's [Mode] says whether it
// shows a real cluster, a replay or the lab, which is kstate's simulated cluster.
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
//   - A Cluster updates its per-state and per-broker counts on every change, so building a Frame
//     requires no recounting.
//
// This package may import only kstate/internal/util/cow, kstate/internal/util/shell and the
// standard library.
package model
