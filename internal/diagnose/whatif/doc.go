// Package whatif answers questions about what a controller would do. It runs the real engine
// on a copy of the tree in memory.
//
//   - NewFailover and TakeOver: what if a controller took over this tree now? Brokers answer only
//     when a step says so. kstate failover and kstate elect preview print the results, in the
//     same notation as the expectations in tree files.
//   - Now, Fork, Change and Compare: what if this happened to the cluster as it is? The
//     present controller goes on, brokers answer, and replicas catch up.
//   - Stops: which znodes would keep every broker from becoming the controller?
//   - Explain and Try: what is wrong with a topic, a partition, a broker, and which advice helps?
//   - Remedies: what would help against a finding of kstate audit?
//   - Monitor: the same for the screen, kept up to date while the cluster changes.
//
// It writes nothing outside the copy. It is not a lab: no time passes, and only the caller
// changes the tree.
//
// Duties of the caller:
//   - Use a Copy from one goroutine at a time, and close it.
//   - After NewFailover, call TakeOver once, before steps and elections. A copy from Now has its
//     controller already.
package whatif
