// Package admin changes a live cluster by writing znodes, as Kafka's own tools do. It creates, expands and
// deletes topics, elects preferred leaders, reassigns and throttles partitions, and moves the controller.
//
// # The life of a change
//
//  1. A [Planner] builds a [Plan], which describes the exact writes, the expected znode versions, the checks
//     that were made and the predicted outcome.
//  2. An [Administrator] tests the plan on a simulated copy of the cluster (the preflight), and wraps it in
//     an [Operation].
//  3. The operator confirms the operation. It is then planned again and compared with the original (the recheck).
//  4. The plan is recorded in the audit log, and [Execute] writes it in one transaction. A write is never
//     resent. If its response is lost, Execute reads the znodes to find out whether it was applied.
//  5. A [Follower] tracks the znodes until the change finishes.
//
// # Special cases
//
// A caller may skip the confirmation. A plan that can lose data then fails with [ErrLossNotAccepted], unless
// the caller accepts data loss or the request itself asks for it, as an unclean election does.
//
// If the same work was requested earlier and is still running, the plan writes nothing and only
// follows that work (see [UnderWay]).
//
// Elections and changes of replica order run in batches, not in one transaction. Each step of a batch is a
// separate plan, built from the cluster's state at that moment, and is recorded and written like any other.
//
// Some changes can't be requested through a znode, so the package sends them as requests to the cluster's
// controller: unclean elections, elections with per-partition results, and replacing or cancelling a reassignment.
//
// # What callers must do
//
//   - Call Execute only for a plan that the operator has seen and confirmed.
//   - Open the ZooKeeper connection with the gate from [zkwatch.Admin], which allows only the writes that
//     were explicitly permitted.
//   - Pass cluster states to a Follower in the order in which they were read.
//   - Close the Administrator when done.
//
// # Reading the code
//
// Start with draft.go, which shows how plans are built. Then read operation.go and operation_run.go, which
// show how they are run.
package admin
