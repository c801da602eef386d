// Package leaders plans which replica leads each partition: balanced, off some brokers, back to a saved
// order, or on one broker. A plan only reorders replicas and elects leaders, so it never copies data.
//
// It works on a model.View, and reads and writes nothing. Whoever carries a plan out must:
//   - save the order first (Remember);
//   - go through its batches (Rollout), and show the Rollout the cluster as it is just before each step.
package leaders
