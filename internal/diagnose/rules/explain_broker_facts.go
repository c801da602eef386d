package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file describes individual brokers for an explanation: their logs, disks and registration. Most
// of it comes from a broker's answer to kstate's queries, which is nil if the broker wasn't queried or has
// stopped or restarted since. brokerSays formats a fact and attributes it to that broker.

// addBrokerFacts adds a responding broker's address, release and free disk space.
func (e *explanationBuilder) addBrokerFacts(id int32) {
	answer := e.answerOf(id)
	if answer == nil || answer.Contact != state.Answered {
		return
	}

	e.Facts = append(e.Facts,
		brokerSays(id, "responding at %s, running Kafka %s", answer.Address, answer.ReleaseText()))
	for _, dir := range answer.Dirs {
		if !dir.Failed && dir.Total != state.Unknown {
			free := text.ByteSize(dir.Usable)
			total := text.ByteSize(dir.Total)
			e.Facts = append(e.Facts, brokerSays(id, "%s has %s of %s free", dir.Path, free, total))
		}
	}
}

// addLogFacts adds what each of the given brokers has reported about its log for tp:
// the size, directory and end offset.
func (e *explanationBuilder) addLogFacts(tp model.TopicPartition, ids ...int32) {
	for _, id := range model.Distinct(ids) {
		if e.answerOf(id) == nil {
			continue
		}
		if log, found := e.answers().Log(id, tp); found {
			e.Facts = append(e.Facts, brokerSays(id, "log for %s: %s", tp, e.describeLog(id, log)))
		}
	}
}

// addRemainingLogFacts adds a fact for each log directory in which the broker still has logs of the topic:
//
//	/data/kafka still has orders-0, orders-1 (<their total size>)
func (e *explanationBuilder) addRemainingLogFacts(id int32, topic string) {
	partitionsByDir := map[string][]string{}
	bytesByDir := map[string]int64{}
	for _, log := range e.logsOnDisk(topic) {
		if log.Broker == id {
			partitionsByDir[log.Dir] = append(partitionsByDir[log.Dir], log.Partition)
			bytesByDir[log.Dir] += log.Bytes
		}
	}

	if len(partitionsByDir) == 0 {
		e.Facts = append(e.Facts, brokerSays(id, "no logs for %s", topic))
		return
	}
	for _, dir := range sortedKeys(partitionsByDir) {
		partitions := text.FirstOf(partitionsByDir[dir], maxItemsShown, ", ")
		size := text.ByteSize(bytesByDir[dir])
		e.Facts = append(e.Facts, brokerSays(id, "%s still has %s (%s)", dir, partitions, size))
	}
}

// describeLargestTopics lists the first few topics that use the most space in a broker's log directory, each with
// its size. It returns "none" if the directory has no logs. The broker must have answered.
func (e *explanationBuilder) describeLargestTopics(id int32, dir string) string {
	answer := e.answerOf(id)
	bytesByTopic := map[string]int64{}
	for topic, logs := range answer.Logs {
		for _, log := range logs {
			if logDirPath(answer, log) == dir {
				bytesByTopic[topic] += log.Bytes
			}
		}
	}
	if len(bytesByTopic) == 0 {
		return "none"
	}

	// Sort by descending size, and topics of equal size by name.
	topics := sortedKeys(bytesByTopic)
	slices.SortStableFunc(topics, func(a, b string) int { return cmp.Compare(bytesByTopic[b], bytesByTopic[a]) })

	var entries []string
	for _, topic := range topics {
		entries = append(entries, topic+" "+text.ByteSize(bytesByTopic[topic]))
	}
	return text.FirstOf(entries, ShortListLen, ", ")
}

// registeredSince returns a phrase such as " since 2024-05-01 12:00:00 (5m3s ago)" to follow the word
// "registered". It returns "" if the broker's registration time is unknown.
func (e *explanationBuilder) registeredSince(id int32) string {
	registration, _ := e.readZnode(znode.BrokerIDPath(id))
	createdMillis := registration.Stat.Ctime
	if createdMillis <= 0 {
		return ""
	}

	created := time.UnixMilli(createdMillis).Format(time.DateTime)
	if age, known := e.znodes.Age(createdMillis); known && age < time.Hour {
		return fmt.Sprintf(" since %s (%v ago)", created, age.Round(time.Second))
	}
	return " since " + created
}
