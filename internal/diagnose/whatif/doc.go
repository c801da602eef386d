// Package whatif answers questions about what a controller would do. It runs the real engine
// on a copy of a snapshot, in memory.
//
//   - NewFailover and TakeOver: what if a controller took over now? Brokers answer only
//     when a step says so. kstate failover and kstate elect preview print the results, in the
//     same notation as the expectations in tree files.
//   - Adopt, Fork, Change and Compare: what if this happened to the cluster as it is? The
//     present controller goes on, brokers answer, and replicas catch up.
//   - Successor and Unattended: the same where the present controller can't be copied.
//   - StartupBlockers: which znodes would keep every broker from becoming the controller?
//
// It writes nothing outside the copy. It is not a lab: no time passes, and only the caller
// changes the znodes.
//
// Duties of the caller:
//   - Use a Copy from one goroutine at a time, and close it.
//   - After NewFailover, call TakeOver once, before steps and elections. Other copies have their
//     controller already.
package whatif
