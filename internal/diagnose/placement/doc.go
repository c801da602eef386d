// Package placement chooses brokers for the new replicas of a repair: to replace brokers, or to raise a replication
// factor. It moves no other replica, so it does not balance data.
//
// It works on a model.View, and reads and writes nothing. The caller must report the partitions that are left out.
package placement
