// Package shadow infers the in-memory state and the steps of a live cluster's controller from the
// changes in ZooKeeper. It does so by running a second controller, kstate's engine, on the data
// that the real one has read. The engine never writes. Each write that it proposes is instead
// matched with a write by the real controller.
//
// A Shadow follows a live controller in the background, and a Trail does the same for recorded
// changes. Adopt returns an engine in the controller's inferred state, for use in simulations.
//
// The shadow keeps a private copy of the znodes (the tree) that lags slightly behind ZooKeeper.
// Changes made by other clients, such as a broker registration or a deletion request, are applied
// to the tree in order. The engine learns of them through its watches. A change made by the
// controller, such as a write to a state znode, is held back until the engine proposes the same
// write. The engine therefore bases its decisions on the same data as the real controller did.
//
// The shadow handles differences between the real controller and the engine as follows:
//   - If the controller doesn't make a proposed write within 5 seconds, the write fails and the
//     engine restarts from the tree. The event is not reported, except for partition transitions
//     that are evident from the state znodes.
//   - If the controller omits a write that some Kafka releases don't make, the event continues
//     without that write.
//   - If the controller writes something different, its write is accepted. The partition is marked
//     as diverged only if Kafka could never have made the write. Otherwise the engine restarts.
//   - If the controller makes a write that the engine didn't propose, it must have received a
//     request or response that isn't visible in ZooKeeper. The shadow infers that input and passes
//     it to the engine.
//   - If the controller reorders a partition's replicas, the shadow waits for the reordering to
//     finish and restarts the engine from the tree.
//   - If the controller deletes replicas, the shadow assumes that the brokers confirm the deletion.
//     It retracts the assumption if the topic still exists after 15 seconds.
//   - If the controller is further along in a deletion than the engine has reported, the missing
//     steps are filled in.
//
// Records that depend on such assumptions are marked as inferred. The leaders, ISRs and counts that
// kstate displays come from the real znodes, not from this package.
//
// The engine's initial load of the cluster can be delayed in favour of other work, but only until
// the first change arrives (see Options.After).
//
// The caller must:
//   - Pass every znode change to Feed in order, along with each change of SyncStatus.
//   - Call Take whenever Options.Bell is called.
package shadow
