// Package whatif answers questions about what a controller would do. It runs the real engine
// on a copy of a snapshot, in memory.
//
//   - NewFailover and TakeOver: what if a controller took over now? Brokers answer only
//     when a step says so. kstate failover and kstate elect preview print the results, in the
//     same notation as the expectations in tree files.
//   - Adopt, Fork, Change and Compare: what if this happened to the cluster as it is? The
//     present controller goes on, brokers answer, and replicas catch up.
//   - PartFor: which topics does a copy of a large cluster need?
//   - StartFor and AdoptFor: the same without the partitions that don't matter to the question.
//   - Successor and Unattended: the same where the present controller can't be copied.
//   - NextController: does it still hold when the controller changes?
//   - StartupBlockers: which znodes would keep every broker from becoming the controller?
//
// Brokers that answer have a past: a topic id, a leader epoch and a log for each replica. They refuse,
// ignore and truncate as real ones do. A log's length is the real one if the brokers were asked, and
// otherwise all, some or nothing, by the ISR. Besides the steps of tree files, lose_disk empties a broker,
// remove_logs takes the logs of the topic at a path from it, and balance does what kstate elect balance does.
//
// It writes nothing outside the copy. It is not a lab: no time passes, and only the caller
// changes the znodes.
//
// Duties of the caller:
//   - Use a Copy from one goroutine at a time, and close it.
//   - After NewFailover, call TakeOver or Start once, before steps and elections. Other copies have their
//     controller already.
package whatif
