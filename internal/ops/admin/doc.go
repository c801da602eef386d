// Package admin changes a live cluster by writing znodes, as Kafka's own tools do. It creates, expands and
// deletes topics, elects preferred leaders, reassigns and throttles partitions, and moves the controller.
//
// Each change starts as a [Plan], which describes the exact writes, the expected znode versions,
// the checks that were made and the predicted outcome. [Execute] writes the plan in one
// transaction, and a [Follower] then tracks the znodes until the change finishes. A write is never
// resent. If its response is lost, Execute reads the znodes to find out whether it was applied.
//
// An [Administrator] tests each plan on a simulated copy of the cluster (the preflight) and wraps
// it in an [Operation]. Once the operator confirms it, the operation is planned again and compared
// with the original (the recheck). It is then recorded in the audit log, written and followed.
//
// A caller may skip the confirmation, but that accepts only a loss that the request names (see
// [ErrLossNotAccepted]).
//
// If the same work was requested earlier and is still running, the plan writes nothing and only
// follows that work (see [UnderWay]).
//
// Elections and replica reorders run in batches instead. Each step of a batch is a separate plan,
// built from the cluster's state at that moment, and is recorded and written like any other.
//
// Unclean elections, elections with per-partition results, and replacing or cancelling a
// reassignment can't be requested through a znode. For these, the package sends requests to the
// cluster's controller.
//
// To read the code, start with draft.go, which all plans are built with, and operation.go.
//
// Callers must:
//   - call Execute only for a plan that the operator has seen and confirmed, on a connection whose
//     gate is zkwatch.Admin
//   - pass cluster states to a Follower in the order in which they were read
//   - close the Administrator when done
package admin
