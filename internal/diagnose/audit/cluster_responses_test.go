package audit

import "kstate/internal/cluster/state"

// This file adds to a cluster (see cluster_test.go) what the brokers report when kstate queries
// them, as with --ask-brokers. For example, this makes broker 2 hang while the others are fine:
//
//	c.response(2).Contact = state.Silent

// These identify the partition that a broker's report is about.
var (
	observedT0 = state.Observed{Topic: "t"}
	observedU0 = state.Observed{Topic: "u"}
)

// queryBrokers adds a healthy response from each of brokers 1, 2 and 3, unless the cluster has
// responses already. Each broker has a half-full directory /data of 1 GB, with logs for t-0 and u-0
// that hold 1000 bytes and end at offset 10.
func (c *cluster) queryBrokers() {
	if c.Brokers.Asked() {
		return
	}

	c.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{}}
	for id := int32(1); id <= 3; id++ {
		c.Brokers.Brokers[id] = &state.BrokerAnswer{
			Epoch:    1,
			Listener: "PLAINTEXT",
			Address:  "a:1",
			Contact:  state.Answered,
			Dirs:     []state.LogDir{{Path: "/data", Total: 1e9, Usable: 5e8}},
			Logs:     logsByTopic{"t": {{Bytes: 1000, End: 10}}, "u": {{Bytes: 1000, End: 10}}},
		}
	}
}

// response calls queryBrokers and returns one broker's response for the test to edit.
func (c *cluster) response(id int32) *state.BrokerAnswer {
	c.queryBrokers()
	return c.Brokers.Brokers[id]
}

// symptoms calls queryBrokers and returns what kstate concluded from the responses as a whole.
func (c *cluster) symptoms() *state.Symptoms {
	c.queryBrokers()
	return &c.Brokers.Symptoms
}

// addStalledFollower reports that a follower is making no progress on a partition.
func (c *cluster) addStalledFollower(partition state.Observed, follower int32, kind state.StallKind) {
	stalled := state.StalledFollower{Observed: partition, Follower: follower, Kind: kind}
	c.symptoms().StalledFollowers = append(c.symptoms().StalledFollowers, stalled)
}

// deleteLogs makes the brokers report that they have no logs for the topic.
func (c *cluster) deleteLogs(topic string, brokers ...int32) {
	for _, id := range brokers {
		delete(c.response(id).Logs, topic)
	}
}

// firewallBrokers makes kstate's attempts to connect to the brokers time out.
func (c *cluster) firewallBrokers(ids ...int32) {
	for _, id := range ids {
		*c.response(id) = state.BrokerAnswer{Epoch: 1, Address: "a:1", Contact: state.Unreachable, Err: state.TimedOut}
	}
}

// unservedLog returns a log for partition 0 that is on a broker's disk, but that it doesn't serve.
func unservedLog(bytes int64) []state.Log {
	return []state.Log{{Bytes: bytes, End: state.Unknown, Unserved: true}}
}

type logsByTopic = map[string][]state.Log

// responsesWithLogs returns responses from only the given brokers, with only the given logs.
func responsesWithLogs(logs map[int32]logsByTopic) state.BrokerAnswers {
	responses := state.BrokerAnswers{Brokers: map[int32]*state.BrokerAnswer{}}
	for id := range logs {
		responses.Brokers[id] = &state.BrokerAnswer{
			Epoch:   1,
			Contact: state.Answered,
			Dirs:    []state.LogDir{{Path: "/data", Total: state.Unknown}},
			Logs:    logs[id],
		}
	}
	return responses
}
