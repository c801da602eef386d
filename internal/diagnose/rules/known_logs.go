package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file answers questions about the logs and log directories on the brokers' disks, mostly from
// the brokers' responses to kstate's queries (c.answers).

// hasTopicID reports whether the topic has an ID. Without one, a topic ID mismatch can't be the
// reason that a broker rejects its partitions.
func (c *knownCluster) hasTopicID(topic string) bool { return !c.view.Topic(topic).ID.IsZero() }

// unservedLogCause returns a cause that suggests why broker id isn't serving tp even though it is an
// assigned replica and has a log.
func (c *knownCluster) unservedLogCause(id int32, tp model.TopicPartition, log state.Log) finding.Cause {
	description := "its log may belong to an earlier topic with this name, " +
		"or the controller has not told the broker about this replica"
	if c.hasTopicID(tp.Topic) {
		description = "its log belongs to an earlier topic with this name, or the topic id in ZooKeeper has changed, " +
			"or the controller has not told the broker about this replica"
	}

	return finding.Cause{
		Kind:     string(StrayReplica),
		Text:     description,
		Evidence: []finding.Evidence{brokerSays(id, "it is not serving its log: %s", c.describeLog(id, log))},
	}
}

// logDirPath returns the path of the log directory that holds log, or "" if it is unknown.
func logDirPath(answer *state.BrokerAnswer, log state.Log) string {
	if log.Dir == state.Unknown {
		return ""
	}
	return answer.Dirs[log.Dir].Path
}

// describeLog describes a log's size, directory and end offset, omitting any that are unknown:
//
//	1.5 MB in /var/lib/kafka, ending at offset 1200
func (c *knownCluster) describeLog(id int32, log state.Log) string {
	var parts []string
	if log.Bytes != state.Unknown {
		parts = append(parts, text.ByteSize(log.Bytes)+" in "+logDirPath(c.answerOf(id), log))
	}
	if log.End != state.Unknown {
		parts = append(parts, fmt.Sprintf("ending at offset %d", log.End))
	}
	return strings.Join(parts, ", ")
}

// logsOnDisk returns the topic's logs that the brokers reported in their log directories.
func (c *knownCluster) logsOnDisk(topic string) (logs []finding.LogOnDisk) {
	for _, id := range c.answers().IDs() {
		answer := c.answerOf(id)
		if answer == nil {
			continue
		}

		for _, log := range answer.Logs[topic] {
			if log.Dir == state.Unknown {
				continue
			}
			logs = append(logs, finding.LogOnDisk{
				Partition: model.TP(topic, log.Partition).String(),
				Broker:    id,
				Dir:       logDirPath(answer, log),
				Bytes:     log.Bytes,
			})
		}
	}
	return logs
}

// queriedBeforeDeletion reports whether the brokers were queried before the topic's deletion was
// requested. If so, their responses can't show which logs remain. This can happen because the
// dashboard reuses responses for a while.
func (c *knownCluster) queriedBeforeDeletion(topic string) bool {
	queriedAt := c.answers().At
	if c.facts.Snapshot == nil || queriedAt == 0 {
		return false
	}
	request := c.facts.Snapshot.Znodes.Znode(znode.DeleteTopicPath(topic))
	return queriedAt < request.Stat.Mtime
}

// remainingLogsWarning returns a warning that a topic's logs may remain on the brokers after its leftover
// znodes are removed. The controller never deletes the logs of a topic whose assignment is gone. It
// returns "" if every broker has reported having no logs for the topic.
func (c *knownCluster) remainingLogsWarning(topic string) string {
	mayHaveLogs := func(id int32) bool {
		listedItsLogs := c.answers().Knows(id, state.AboutLogs)
		return !listedItsLogs || len(c.answers().Brokers[id].Logs[topic]) > 0
	}
	allBrokers := slices.Concat(c.view.Live(), c.downBrokers())
	if !slices.ContainsFunc(allBrokers, mayHaveLogs) {
		return ""
	}

	return "if the topic's znodes were removed by hand, its logs are still on the brokers. " +
		"Find them with kstate audit --ask-brokers and remove them before reusing the name, " +
		"or the old records will reappear"
}
