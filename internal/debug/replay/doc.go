// Package replay turns what is left of a cluster's past into records and moments, which the screen and
// the command line show. A Source is a journal of kstate's, Kafka's own logs, a bundle, or ZooKeeper's
// transactions (internal/app reads those, and gives them to Znodes).
//
// Sources know different things. A journal has every step, the znodes that were read, and so the memory.
// ZooKeeper's files have all znodes; the transitions are derived as in observe mode. Kafka's logs have the
// transitions, no znodes, and only the partitions that they name.
//
// Duties of the caller: show the doubts. They say what is damaged or missing.
package replay
