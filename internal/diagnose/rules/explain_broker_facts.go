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

// This file describes individual brokers for an explanation: their logs, disks and registration. Methods
// named add... append to the explanation's facts, and the others return a phrase.

// addBrokerFacts adds a responding broker's address, release and free disk space.
func (e *explanationBuilder) addBrokerFacts(id int32) {
	response := e.answer(id)
	if response == nil || response.Contact != state.Answered {
		return
	}

	e.Facts = append(e.Facts, brokerSays(id, "responding at %s, running Kafka %s", response.Address, response.ReleaseText()))
	for _, dir := range response.Dirs {
		if !dir.Failed && dir.Total != state.Unknown {
			free, total := text.ByteSize(dir.Usable), text.ByteSize(dir.Total)
			e.Facts = append(e.Facts, brokerSays(id, "%s has %s of %s free", dir.Path, free, total))
		}
	}
}

// addLogFacts adds what each of the given brokers has reported about its log for tp.
func (e *explanationBuilder) addLogFacts(tp model.TopicPartition, ids ...int32) {
	for _, id := range model.Distinct(ids) {
		if log, found := e.answers().Log(id, tp); found && e.answer(id) != nil {
			e.Facts = append(e.Facts, brokerSays(id, "log for %s: %s", tp, e.describeLog(id, log)))
		}
	}
}

// addRemainingLogFacts adds a fact for each log directory in which the broker still has logs of the topic.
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
		e.Facts = append(e.Facts,
			brokerSays(id, "%s still has %s (%s)", dir, partitions, text.ByteSize(bytesByDir[dir])))
	}
}

// largestTopics lists the topics that use the most space in a broker's log directory, with their sizes.
func (e *explanationBuilder) largestTopics(id int32, dir string) string {
	response := e.answer(id)
	bytesByTopic := map[string]int64{}
	for topic, logs := range response.Logs {
		for _, log := range logs {
			if dirOf(response, log) == dir {
				bytesByTopic[topic] += log.Bytes
			}
		}
	}

	topics := sortedKeys(bytesByTopic)
	slices.SortStableFunc(topics, func(a, b string) int { return cmp.Compare(bytesByTopic[b], bytesByTopic[a]) })

	var entries []string
	for _, topic := range topics {
		entries = append(entries, topic+" "+text.ByteSize(bytesByTopic[topic]))
	}
	return cmp.Or(text.FirstOf(entries, FewLines, ", "), "none")
}

// registeredSince returns a phrase such as " since 2024-05-01 12:00:00" to follow the word
// "registered". It returns "" if the broker's registration time is unknown.
func (e *explanationBuilder) registeredSince(id int32) string {
	registration, _ := e.readZnode(znode.BrokerIDPath(id))
	createdMillis := registration.Stat.Ctime
	if createdMillis <= 0 {
		return ""
	}

	since := " since " + time.UnixMilli(createdMillis).Format(time.DateTime)
	if age, known := e.znodes.Age(createdMillis); known && age < time.Hour {
		since += fmt.Sprintf(" (%v ago)", age.Round(time.Second))
	}
	return since
}
