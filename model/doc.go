// Package model has kstate's data: the names of topics, partitions and replicas, their
// states and the legal transitions between them, the cluster as a controller remembers
// it, and the znodes that it reads and writes. It also has what goes into a controller
// and comes out (inputs, events, steps and results), and what the screen gets (frames)
// and sends (commands).
//
// It performs no I/O: everything here is data, and pure functions over it.
//
// It may import kstate/internal/util/cow, kstate/internal/util/shell and the standard library.
//
// Duties of the caller:
//   - Slices inside records (ISR, Replicas, ...) are immutable once stored in a
//     Cluster or a step: replace them, do not write into them.
//   - A Cluster has one writer. Freeze gives readers a view that never changes.
//
// Not obvious:
//   - A topic that was deleted can leave partition and replica states behind in a
//     Cluster (Topic.Known is false), because it does so in Kafka. If the topic is
//     created again, it is stuck, as in Kafka. DropTopic leaves nothing behind, but it
//     is only for clusters that were read from a tree.
//   - Without and Diff differ: Diff counts duplicates, as Scala's diff does, and replica
//     lists can have them.
//   - A Cluster keeps its counts up to date with each change: by state, and for each
//     broker. No frame counts anything again.
package model
