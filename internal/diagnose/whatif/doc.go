// Package whatif predicts what a controller would do. It runs the real engine on a Copy, an
// in-memory simulation of a cluster that starts from a snapshot. The main entry points are:
//
//   - NewFailover and TakeOver simulate a new controller taking over. Brokers respond only when a
//     step tells them to. The commands "kstate failover" and "kstate elect preview" print the
//     results in the same notation as the expected results in a tree file (a saved cluster).
//   - Adopt, Fork, Change and Compare simulate a change under the current controller. Brokers
//     respond and replicas catch up.
//   - PartFor selects the topics to copy from a large cluster.
//   - StartFor and AdoptFor speed up a simulation by leaving out irrelevant partitions.
//   - Successor and Unattended simulate a change when the current controller can't be copied.
//   - NextController shows whether an outcome survives a controller failover.
//   - StartupBlockers finds the znodes that would prevent any broker from becoming the controller.
//
// Simulated brokers track a topic ID, a leader epoch and a log for each replica. They can therefore
// reject or ignore requests and truncate logs as real brokers do. Log lengths are real if the
// cluster's brokers were queried. Otherwise the ISR determines whether a log is assumed to hold
// all, some or none of the records.
//
// A Copy supports the same steps as tree files, plus three more:
//
//   - lose_disk erases all of a broker's logs.
//   - remove_logs erases a broker's logs for the topic at a given path.
//   - balance simulates "kstate elect balance".
//
// Every simulation ends. If the controller would never become idle, the result says so (see runLimit).
//
// The package writes nothing outside the Copy. Unlike in the lab, no time passes and nothing
// happens unless the caller triggers it.
//
// A Copy is not safe for concurrent use and must be closed. After NewFailover, call TakeOver or Start once
// before running steps or elections. Copies from the other constructors don't need this call.
package whatif
