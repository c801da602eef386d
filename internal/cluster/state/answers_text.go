package state

import (
	"fmt"

	"kstate/model"
)

// NotAsked is the caveat that is shown once with a verdict that is based on ZooKeeper alone.
const NotAsked = "brokers were not queried (--ask-brokers)"

// WhyNotAsked returns a message explaining why the brokers were not queried. The usual message is
// the constant NotAsked, which suggests a command-line flag. A cluster with a KRaft controller gets
// a different message, because the flag wouldn't help.
func (s *Cluster) WhyNotAsked() string {
	if s.answers.RollCall != nil {
		return "kstate tests only that the brokers respond while KRaft is the controller (see kstate migrate status)"
	}
	if s.cluster.KRaft {
		return "brokers are not queried while KRaft is the controller (see kstate migrate status)"
	}
	return NotAsked
}

// Unasked returns a message naming the brokers that kstate failed to query, or "" if there are
// none. It includes only failures that may be kstate's problem rather than the broker's.
func (a BrokerAnswers) Unasked() string {
	ids := a.unaskedIDs()
	if len(ids) == 0 {
		return ""
	}

	// Show the first broker's error as an example.
	first := a.Brokers[ids[0]]
	text := brokerList(ids) + " could not be queried: "
	if first.Address != "" {
		text += first.Address + ": "
	}

	if first.DeniesAll() {
		return text + AllDenied
	}
	if first.Contact == Silent {
		return text + first.Err + ". Since none is responding, the cause may be a tunnel or proxy between kstate and the brokers"
	}
	if first.Contact != Unreachable || a.Reached() {
		return text + first.Err
	}
	return text + first.Err + noneReachedHint
}

// noneReachedHint is appended to a broker's connection error if no other broker can be reached either.
const noneReachedHint = ". Either this machine can't reach them (because of a firewall, for example), no broker is running, " +
	"or advertised.listeners is wrong, which would also lock out the controller and clients"

// questionTexts describes the information that each Question asks for. A list of brokers follows
// the text.
var questionTexts = map[Question]string{
	AboutLeaders:  "the metadata served by",
	AboutLogs:     "the logs and directories on",
	AboutSpace:    "the free disk space on",
	AboutOffsets:  "whether leaders are serving on",
	AboutSettings: "the settings on",

	AboutCommits:      "committed group offsets on",
	AboutTransactions: "whether a transaction is hanging on",
	AboutHistory:      "whether logs have diverged or were emptied on",
}

// NotKnown describes the gaps in the brokers' responses. Each line names the missing information,
// the affected brokers and the reason.
func (a BrokerAnswers) NotKnown() (lines []string) {
	// Group the brokers by gap, keeping the gaps in the order in which they first appear.
	var gaps []Gap
	brokersByGap := map[Gap][]int32{}
	for _, id := range a.IDs() {
		if a.Brokers[id].DeniesAll() {
			continue // Unasked names it
		}
		for _, g := range a.Brokers[id].Gaps {
			if brokersByGap[g] == nil {
				gaps = append(gaps, g)
			}
			brokersByGap[g] = append(brokersByGap[g], id)
		}
	}

	for _, g := range gaps {
		lines = append(lines, fmt.Sprintf("%s %s: %s", questionTexts[g.About], brokerList(brokersByGap[g]), g.Why))
	}
	return lines
}

// brokerList names the given brokers in a message, shortening a long list.
func brokerList(ids []int32) string {
	const maxShown = 12
	return model.NameFirstBrokers(ids, maxShown)
}

// ReleaseText returns the range of Kafka releases that the broker may be running, or "" if it did
// not respond.
func (b *BrokerAnswer) ReleaseText() string {
	if b.Newest == model.NoIBP {
		return ""
	}
	return model.ReleaseRange{Oldest: b.Oldest, Newest: b.Newest}.String()
}

// LogEnd returns the log end offset that a broker reported for tp. It returns false if the broker
// reported no offset or has since stopped or restarted.
func (s *Cluster) LogEnd(broker int32, tp model.TopicPartition) (end int64, known bool) {
	if s.Answer(broker) == nil {
		return 0, false
	}
	return s.answers.LogEnd(broker, tp)
}
