package triage

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// subjects holds the brokers, partitions and other names mentioned in a problem's log lines. Any of
// the lists may be empty. Call sort to put them in order.
type subjects struct {
	brokers, peers []int32
	partitions     []model.TopicPartition
	dirs, topics   []string
	clients        []string          // client addresses
	details        map[string]string // named values extracted from the first line
	minISR         int               // in-sync replicas required; 0 or less if not logged
}

func (kind *problemKind) subjectsIn(logged string) subjects {
	var s subjects
	if peer := peerIn(logged); peer != unknown {
		s.peers = []int32{peer}
	}
	if tp, ok := partitionIn(logged); ok {
		s.partitions = []model.TopicPartition{tp}
	}
	if dir := dirIn(logged); dir != "" {
		s.dirs = []string{dir}
	}
	if kind.details == nil {
		return s
	}
	s.details = map[string]string{}
	for i, value := range kind.details.FindStringSubmatch(logged) {
		if name := kind.details.SubexpNames()[i]; name != "" && value != "" {
			s.details[name] = strings.Clone(value)
		}
	}
	if topic := s.details["topic"]; topic != "" {
		s.topics = []string{topic}
	}
	s.minISR = int(logtext.Number(s.details["needed"]))
	if client := s.details["client"]; client != "" {
		s.clients = []string{client}
	}
	return s
}

// peerIn is the broker at the other end of a connection, or unknown.
func peerIn(text string) int32 {
	if _, rest, ok := strings.Cut(text, "ReplicaFetcherThread-"); ok { // the fetcher's number, then the leader
		if _, leader, ok := strings.Cut(rest, "-"); ok {
			return logtext.Number(logtext.Leading(leader, logtext.Digits))
		}
	}
	for _, before := range [...]string{", leaderId=", "targetBrokerId=", " (id: ", " to node ", " from broker ", " to broker "} {
		if _, rest, ok := strings.Cut(text, before); ok && logtext.Leading(rest, logtext.Digits) != "" {
			return logtext.Number(logtext.Leading(rest, logtext.Digits))
		}
	}
	return unknown
}

// partitionIn is the first partition that a message names as such.
func partitionIn(text string) (model.TopicPartition, bool) {
	for _, before := range [...]string{"artition ", "artition=", " for ", "runcating ", "truncate ", " of "} {
		for _, rest, ok := strings.Cut(text, before); ok; _, rest, ok = strings.Cut(rest, before) {
			rest = withoutTopicID(rest)
			name := logtext.LeadingPartition(rest)
			if name != "" && strings.Trim(logtext.Leading(rest[len(name):], logtext.TopicCharacters), ".") == "" {
				return logtext.Partition(name), true
			}
		}
	}
	return model.TopicPartition{}, false
}

// withoutTopicID skips the id that may stand before a partition since Kafka 3.1. Kafka: TopicIdPartition.toString.
func withoutTopicID(text string) string {
	const idLength = 22
	if len(logtext.Leading(text, logtext.TopicCharacters)) == idLength && strings.HasPrefix(text[idLength:], ":") {
		if rest := text[idLength+1:]; logtext.LeadingPartition(rest) != "" {
			return rest
		}
	}
	return text
}

// dirIn is the log directory that a message names, or empty.
func dirIn(text string) string {
	for _, before := range [...]string{" dir ", " directory ", " dirs in ", " dir="} {
		_, rest, _ := strings.Cut(text, before)
		path, _, _ := strings.Cut(rest, " ")
		if strings.HasPrefix(path, "/") || strings.Contains(path, `:\`) {
			return strings.Clone(strings.TrimRight(path, ".,:;]"))
		}
	}
	return ""
}

// namesShown is how many brokers, partitions or directories a text names.
const namesShown = 3

// fill puts the subjects into a text of a problemKind.
func (s *subjects) fill(text string) string {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(text, "{")
		b.WriteString(before)
		if !found {
			return b.String()
		}
		var name string
		name, text, _ = strings.Cut(rest, "}")
		b.WriteString(s.named(name))
	}
}

func (s *subjects) named(name string) string {
	if value := s.details[name]; value != "" {
		return value
	}
	switch name {
	case "broker":
		return brokersText(s.brokers, "the broker")
	case "peer":
		return brokersText(s.peers, "another broker")
	case "partitions":
		return cmp.Or(model.FirstOf(s.partitions, namesShown, ", "), "some partitions")
	case "dir":
		return cmp.Or(model.FirstOf(s.dirs, namesShown, ", "), "a log directory")
	case "clients":
		return cmp.Or(model.FirstOf(s.clients, namesShown, ", "), "a client")
	case "topics":
		return cmp.Or(model.FirstOf(s.topics, namesShown, ", "), "some topics")
	case "id":
		if len(s.brokers) == 1 {
			return strconv.Itoa(int(s.brokers[0]))
		}
		return "ID"
	case "partition":
		if len(s.partitions) > 0 {
			return s.partitions[0].String()
		}
		return "TOPIC-PARTITION"
	case "topic":
		if len(s.topics) > 0 {
			return s.topics[0]
		}
		if len(s.partitions) > 0 {
			return s.partitions[0].Topic
		}
		return "TOPIC"
	}
	return "(not logged)"
}

func brokersText(ids []int32, unnamed string) string {
	switch len(ids) {
	case 0:
		return unnamed
	case 1:
		return "broker " + model.JoinIDs(ids)
	}
	return "brokers " + model.FirstOf(ids, 2*namesShown, ",")
}

func (s *subjects) add(other subjects) {
	s.brokers = append(s.brokers, other.brokers...)
	s.peers = append(s.peers, other.peers...)
	s.topics = append(s.topics, other.topics...)
	s.dirs = append(s.dirs, other.dirs...)
	s.clients = append(s.clients, other.clients...)
	s.partitions = append(s.partitions, other.partitions...)
	if s.details == nil {
		s.details = other.details
	}
}

func (s *subjects) sort() {
	s.brokers = slices.Compact(slices.Sorted(slices.Values(s.brokers)))
	s.peers = slices.Compact(slices.Sorted(slices.Values(s.peers)))
	s.topics = slices.Compact(slices.Sorted(slices.Values(s.topics)))
	s.dirs = slices.Compact(slices.Sorted(slices.Values(s.dirs)))
	s.clients = slices.Compact(slices.Sorted(slices.Values(s.clients)))
	s.partitions = slices.Compact(slices.SortedFunc(slices.Values(s.partitions), model.TopicPartition.Compare))
}
