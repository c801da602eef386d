// Package report prints a state.Cluster as text and as JSON: `kstate state` (State), `kstate topics`
// (TopicList, DescribeTopics) and the JSON of `kstate audit` (WriteAudit). It works nothing out
// that a rule would need.
//
// Long lists in JSON are streamed from the cluster, so that 100,000 partitions need no second copy. So write
// a State before the cluster's next Apply.
package report
