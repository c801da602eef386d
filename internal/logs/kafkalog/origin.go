package kafkalog

import (
	"regexp"
	"slices"
	"strings"
)

// An origin is a source of log lines: either a whole file or one pod or host within a file.
type origin struct {
	file   *file
	broker string // the broker ID under which its lines were logged
	mixed  bool   // its lines come from several brokers
	log    string // the log's name, shared by all of its rotated files

	earliest, latest int64 // time range of all its lines, in Unix milliseconds
	lastSignOfLife   int64 // time of the last line kept by keepSignOfLife
	storesLogs       bool  // some line is about log segments (see isAboutSegments)
	kafkaLogger      bool  // some line names a broker logger
	otherLogger      bool  // some line names another program's logger
	skipped          bool  // ignored because it isn't a broker's log (see skipOtherPrograms)

	clock        clock
	spans        map[component]*span
	brokerByHead map[string]string // cache for the name method, from line prefix to broker ID
	lastLineAt   map[string]int64  // time of each broker's last line, by broker ID
}

// author is "broker 3", or "a broker" if that is not clear. The lines of ZooKeeper's client don't
// name the broker.
func (o *origin) author() string {
	if o.broker == "" || o.mixed {
		return "a broker"
	}
	return "broker " + o.broker
}

// brokerIDPattern finds the id of the broker that writes a log.
var brokerIDPattern = regexp.MustCompile(`(?:\[(?:Controller|Broker|Kafka ?Server|GroupCoordinator|Topic Deletion Manager) (?:id=)?|\[KafkaApi-|\[ReplicaFetcherManager on broker |(?:ReplicaFetcher replicaId|RequestSendThread controllerId|GroupMetadataManager brokerId|SocketServer brokerId|SocketServer listenerType=\w+, nodeId| broker)=|Registered broker |info in ZK for broker )(\d+)`)

// maxTracked bounds each of the maps that grow with the content of a file.
const maxTracked = 1000

// detectBroker looks for the id of the broker in a line. It is empty if there is none.
func (o *origin) detectBroker(text string) (id string) {
	if isAboutSegments(text) { // these are most of a server.log, and too different to be remembered
		return ""
	}
	head := text[:min(len(text), maxHeadBytes)]
	if end := strings.IndexByte(head, ']'); end > 0 && head[0] == '[' && !registersAgain(head) {
		head = head[:end]
	} else if !strings.Contains(head, "broker ") {
		return ""
	}
	id, known := o.brokerByHead[head]
	if known {
		return id
	}
	if m := brokerIDPattern.FindStringSubmatch(head); m != nil {
		id = strings.Clone(m[1])
		o.setBroker(id)
	}
	if len(o.brokerByHead) < maxTracked {
		o.brokerByHead[strings.Clone(head)] = id
	}
	return id
}

// recordLastLine takes the time of a line, and the broker that it has named, if any.
func (o *origin) recordLastLine(id string, at int64) {
	if id != "" && (o.lastLineAt[id] != 0 || len(o.lastLineAt) < maxTracked) {
		o.lastLineAt[id] = max(o.lastLineAt[id], at)
	}
}

func (o *origin) setBroker(id string) {
	o.mixed = o.mixed || o.broker != "" && o.broker != id
	o.broker = strings.Clone(id)
}

// detectBrokerSetting takes a line without a time. Until a broker has loaded its logs, only the list of its settings has its id.
func (r *fileReader) detectBrokerSetting(text string) {
	if id, ok := strings.CutPrefix(text, "broker.id = "); ok && len(r.origins) == 1 {
		if _, n := leadingNumber(id); n > 0 && n == len(id) {
			r.log.origins[r.lastOrigin].setBroker(id)
		}
	}
}

// registersAgain first looks for what is rare, and so found fast.
func registersAgain(text string) bool {
	return strings.Contains(text, "ZK") && strings.Contains(text, "info in ZK")
}

// originLabel is a prefix without what changes from line to line: times, and the line numbers of grep -n.
func originLabel(prefix string) string {
	if len(prefix) < 2 {
		return ""
	}
	words := strings.FieldsFunc(prefix, func(r rune) bool { return strings.ContainsRune(" \t:[],\"", r) })
	return strings.Join(slices.DeleteFunc(words, func(word string) bool {
		return strings.Trim(word, "0123456789-+.TZ") == "" && strings.Count(word, ".") < 3 // not an IP address
	}), " ")
}

func (r *fileReader) findOrAddOrigin(prefix string) (int64, *origin) {
	name := originLabel(prefix)
	index, known := r.origins[name]
	if !known && len(r.origins) > maxTracked { // the prefixes are no names
		name = ""
		index, known = r.origins[name]
	}
	if !known {
		index = int64(len(r.log.origins))
		r.origins[strings.Clone(name)] = index
		r.log.origins = append(r.log.origins, &origin{file: r.file, log: logName(r.name, name), spans: map[component]*span{},
			brokerByHead: map[string]string{}, lastLineAt: map[string]int64{}})
	}
	return index, r.log.origins[index]
}
