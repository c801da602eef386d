// Package report formats a state.Cluster as text or JSON. It produces the output of `kstate state`
// (State), `kstate topics` (TopicList, DescribeTopics) and `kstate audit --json` (WriteAudit). It
// computes nothing that a diagnosis depends on.
//
// Long JSON lists are streamed directly from the cluster to avoid copying as many as 100,000
// partitions. A State must therefore be written before the cluster's next Apply.
package report
