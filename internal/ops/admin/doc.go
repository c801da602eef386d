// Package admin changes a live cluster as Kafka's own tools do, by writing znodes: it
// creates, grows and deletes topics, elects preferred leaders, reassigns partitions and
// moves the controller. Each change begins as a Plan, which is data: the exact write, the
// versions that it expects, what was checked, and what will happen. Execute writes it in
// one transaction, and a Follower then watches the tree until the change has finished.
//
// A write is never sent twice. If its response is lost, Execute reads from the znodes whether it was applied.
//
// An Administrator tries each plan on a copy (the preflight), and makes an Operation of it, which
// is confirmed, planned again and compared (the recheck), recorded, written and followed.
//
// A plan whose work was requested earlier and still runs writes nothing, and is only followed; see UnderWay.
//
// Elections and reorders go in batches instead. Each step of a batch is a plan of its own, made from
// the cluster as it is just then, and is recorded and written like any other.
//
// Some things cannot be requested by a znode: unclean elections, elections with a result
// for each partition, and replacing or cancelling a reassignment. For these it sends
// requests to the cluster's controller.
//
// Duties of the caller:
//   - Call Execute only for a plan that the operator has seen and confirmed, with a
//     connection whose gate is zkwatch.Admin.
//   - Show a Follower the surveys in the order in which they were made.
//   - Close an Administrator.
package admin
