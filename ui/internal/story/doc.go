// Package story analyzes the controller's history for the Step view and the state diagrams. It
// groups records into phases, tracks the progress of jobs, deletions and elections, chooses the
// topic to follow, and determines whether the pending step may be taken. It produces no text and
// draws nothing.
//
// The history is a numbered list of records. Each record holds either an input to the controller or
// one of its steps, such as a ZooKeeper call or a state transition. A frame (frame.Frame) shows the
// cluster at one point in the history, which may be the present or a moment in the past. The
// package groups records at several levels:
//
//   - A [Phase] is one piece of work within a controller event, such as taking a set of replicas
//     offline. Its members are the partitions, replicas or topics that it acts on.
//   - A [PhaseLog] is the list of phases for one topic or for the whole cluster.
//   - A [Job] is all the work that results from one trigger, such as a broker failure. It may
//     span several events.
//
// An [Index] holds all of these and is the package's entry point. Call [Index.Update] with
// each frame before making any queries about that frame. Update reads only new records, so its cost
// doesn't grow with the size of the cluster.
package story
