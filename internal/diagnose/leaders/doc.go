// Package leaders plans changes of partition leadership. A plan can balance leaders across brokers,
// drain them from some brokers, restore a saved replica order or make one broker the leader. Plans
// only reorder replicas and hold elections, so they never move data.
//
// The package works on a model.View and does no I/O. To execute the result of Plan, the caller must:
//   - save the current replica order first (see Remember);
//   - apply the changes in batches with a Rollout, passing it the current cluster state before each step.
package leaders
