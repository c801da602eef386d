package triage

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/util/text"
	"kstate/model"
)

// subjects holds the brokers, partitions and other names mentioned in a problem's log lines. They
// are extracted by subjectsIn, and fill puts them into the problem's texts. Any of the lists may be
// empty. Call sort to put them in order.
type subjects struct {
	brokers    []int32 // the brokers that logged the problem
	peers      []int32 // the other brokers involved
	partitions []model.TopicPartition
	topics     []string
	dirs       []string
	clients    []string // client addresses

	details map[string]string // named values extracted from the first line
	minISR  int               // in-sync replicas required; 0 or less if not logged
}

// subjectsIn extracts the names from a message of this kind.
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
	groupNames := kind.details.SubexpNames()
	for i, value := range kind.details.FindStringSubmatch(logged) {
		if groupNames[i] != "" && value != "" {
			s.details[groupNames[i]] = strings.Clone(value)
		}
	}

	// Three group names have a special meaning.
	if topic := s.details["topic"]; topic != "" {
		s.topics = []string{topic}
	}
	if client := s.details["client"]; client != "" {
		s.clients = []string{client}
	}
	s.minISR = int(logtext.Number(s.details["needed"]))
	return s
}

// peerIn returns the ID of the broker at the other end of the connection in text, or unknown.
func peerIn(logged string) int32 {
	// In "ReplicaFetcherThread-0-2", 0 is the fetcher's number and 2 is the leader.
	if _, rest, ok := strings.Cut(logged, "ReplicaFetcherThread-"); ok {
		if _, leader, ok := strings.Cut(rest, "-"); ok {
			return logtext.Number(logtext.Leading(leader, logtext.Digits))
		}
	}

	for _, marker := range [...]string{", leaderId=", "targetBrokerId=", " (id: ", " to node ", " from broker ", " to broker "} {
		_, rest, _ := strings.Cut(logged, marker)
		if id := logtext.Leading(rest, logtext.Digits); id != "" {
			return logtext.Number(id)
		}
	}
	return unknown
}

// partitionIn returns the partition that text is about. Host and thread names can look like
// partitions too, so the name must follow one of several markers, which are tried in order. Some
// markers omit their first letter, to match it in either case.
func partitionIn(logged string) (model.TopicPartition, bool) {
	for _, marker := range [...]string{"artition ", "artition=", " for ", "runcating ", "truncate ", " of "} {
		if name := partitionAfter(marker, logged); name != "" {
			return logtext.Partition(name), true
		}
	}
	return model.TopicPartition{}, false
}

// partitionAfter returns the first partition name in text that directly follows marker, or "".
func partitionAfter(marker, logged string) string {
	for {
		_, rest, found := strings.Cut(logged, marker)
		if !found {
			return ""
		}
		logged = withoutTopicID(rest)

		// Reject the start of a longer name, such as "kafka-0.example.com", but allow a full stop.
		name := logtext.LeadingPartition(logged)
		restOfWord := logtext.Leading(logged[len(name):], logtext.TopicCharacters)
		if name != "" && strings.Trim(restOfWord, ".") == "" {
			return name
		}
	}
}

// withoutTopicID skips the topic ID that may precede a partition since Kafka 3.1, as in
// "Qm3VndtnwkB4hv6eoZqG-1:orders-7".
// Kafka: TopicIdPartition.toString.
func withoutTopicID(name string) string {
	const idLength = 22
	if len(logtext.Leading(name, logtext.TopicCharacters)) != idLength {
		return name
	}
	rest, hasColon := strings.CutPrefix(name[idLength:], ":")
	if hasColon && logtext.LeadingPartition(rest) != "" {
		return rest
	}
	return name
}

// dirIn returns the log directory that a logged message names, or "".
func dirIn(logged string) string {
	// The longer markers come first, because of "renaming dir for a-1 in log dir /data".
	for _, marker := range [...]string{" in dir ", " log dir ", " dir ", " directory ", " dirs in ", " dir="} {
		_, rest, _ := strings.Cut(logged, marker)
		path, _, _ := strings.Cut(rest, " ")
		isAbsolute := strings.HasPrefix(path, "/") || strings.Contains(path, `:\`)
		if isAbsolute {
			return strings.Clone(strings.TrimRight(path, ".,:;]"))
		}
	}
	return ""
}

// fill replaces the placeholders in one of a problemKind's texts.
func (s *subjects) fill(template string) string {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(template, "{")
		b.WriteString(before)
		if !found {
			return b.String()
		}
		placeholder, after, _ := strings.Cut(rest, "}")
		b.WriteString(s.expand(placeholder))
		template = after
	}
}

// A text lists this many names, and only counts the rest.
const (
	namesShown     = 3
	brokerIDsShown = 6
)

// expand returns the value of a placeholder, or a generic phrase if the lines didn't provide one.
func (s *subjects) expand(placeholder string) string {
	if value := s.details[placeholder]; value != "" {
		return value
	}

	switch placeholder {
	case "broker":
		return brokersText(s.brokers, "the broker")
	case "peer":
		return brokersText(s.peers, "another broker")
	case "partitions":
		return cmp.Or(text.FirstOf(s.partitions, namesShown, ", "), "some partitions")
	case "dir":
		return cmp.Or(text.FirstOf(s.dirs, namesShown, ", "), "a log directory")
	case "clients":
		return cmp.Or(text.FirstOf(s.clients, namesShown, ", "), "a client")
	case "topics":
		return cmp.Or(text.FirstOf(s.topics, namesShown, ", "), "some topics")

	// The remaining placeholders are arguments of a command, so each is a single word.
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

// brokersText returns a phrase such as "broker 1" or "brokers 1 and 2", or ifNone for an empty list.
func brokersText(ids []int32, ifNone string) string {
	if len(ids) == 0 {
		return ifNone
	}
	return model.NameFirstBrokers(ids, brokerIDsShown)
}

// add appends the names in other. It keeps the first details that it is given.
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

// sort sorts each list and removes its duplicates.
func (s *subjects) sort() {
	s.brokers = sortedSet(s.brokers)
	s.peers = sortedSet(s.peers)
	s.topics = sortedSet(s.topics)
	s.dirs = sortedSet(s.dirs)
	s.clients = sortedSet(s.clients)
	s.partitions = slices.Compact(slices.SortedFunc(slices.Values(s.partitions), model.TopicPartition.Compare))
}

func sortedSet[T cmp.Ordered](list []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}
