// Package shadow infers what a live cluster's controller has in its memory. It runs a
// second controller, kstate's engine, on what the real one has read. The engine writes
// nothing: each write that it proposes is answered by what the real controller wrote.
//
// For that the shadow has a tree of its own, which is a little behind the real one.
// Changes by others (a broker registers, a topic is to be deleted) enter this tree in
// order, and the engine learns of them by its watches. A change by the controller (a
// state znode is written) waits until the engine proposes the same. So the engine decides
// on the data on which the real controller decided.
//
//   - The real controller does not write what was proposed within 5 s: the write is
//     refused, the event is not reported, and the engine starts again from the tree. The
//     transitions of partitions that the state znodes prove are reported all the same.
//   - It leaves out a write that its release may not make: the event goes on without it.
//   - It writes something else: that is accepted. The partition counts as diverged only if
//     Kafka's controller would never write that; otherwise the engine starts again.
//   - It writes what nobody proposed: then it got a request or an answer that cannot be seen. The
//     shadow works out which one, and gives it to the engine.
//   - It reorders the replicas of a partition: the shadow waits until that is over, and
//     starts again from the tree.
//   - It deletes replicas: the shadow assumes that the brokers confirm. If the topic is
//     still there after 15 s, it takes that back.
//   - It is further in a deletion than the engine has reported: the steps between are filled in.
//
// Records that rest on such an assumption are marked as inferred.
//
// Its first takeover may wait for other work, but never past a change: see Options.After.
//
// Leaders, ISRs and counts do not come from here, but from the real tree.
//
// Duties of the caller:
//   - Feed every change of the mirror, in order, with its marks.
//   - Call Take when Options.Bell rings.
package shadow
