package kafkalog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// An origin is a source of log lines: either a whole file or one pod or host within a file. Many
// lines don't name their broker, so the origin remembers the ID from those that do.
type origin struct {
	file *file
	log  string // the log's name, shared by all of its rotated files

	// The broker that wrote the lines.
	broker       string            // its ID, or "" if no line has shown it
	mixed        bool              // the lines come from several brokers
	brokerByHead map[string]string // the results of detectBroker, by the start of the message

	// Evidence of which program wrote the lines.
	logsSegments bool // some line is about log segments (see isAboutSegments)
	kafkaLogger  bool // some line names a broker logger
	otherLogger  bool // some line names another program's logger
	skipped      bool // ignored because it isn't a broker's log (see skipOtherPrograms)

	// The times of the lines, in Unix milliseconds.
	earliest, latest int64
	lastLineAt       map[string]int64 // by broker ID
	lastSignOfLife   int64            // the last line kept by storeSignOfLife

	clock  clock
	starts []start             // without repetitions
	spans  map[component]*span // see observeWallTime
}

// maxTracked bounds each of the collections that grow with the content of a file.
const maxTracked = 1000

// findOrAddOrigin returns the origin of the lines with the given prefix, and its index in Log.origins.
func (r *fileReader) findOrAddOrigin(prefix string) (int64, *origin) {
	label := originLabel(prefix)
	index, known := r.originIndexes[label]
	if !known && len(r.originIndexes) > maxTracked { // so many prefixes can't be pods or hosts
		label = ""
		index, known = r.originIndexes[label]
	}

	if !known {
		index = int64(len(r.log.origins))
		r.originIndexes[strings.Clone(label)] = index
		r.log.origins = append(r.log.origins, &origin{
			file:         r.file,
			log:          logName(r.name, label),
			brokerByHead: map[string]string{},
			lastLineAt:   map[string]int64{},
			spans:        map[component]*span{},
		})
	}
	return index, r.log.origins[index]
}

// originLabel returns a line's prefix without the parts that change from line to line, which are
// times and the line numbers of grep -n. For example, "server.log:42:[" becomes "server.log".
func originLabel(prefix string) string {
	if len(prefix) < 2 {
		return ""
	}

	words := strings.FieldsFunc(prefix, func(r rune) bool { return strings.ContainsRune(" \t:[],\"", r) })
	words = slices.DeleteFunc(words, func(word string) bool {
		isNumeric := strings.Trim(word, "0123456789-+.TZ") == ""
		mayBeIPAddress := strings.Count(word, ".") >= 3
		return isNumeric && !mayBeIPAddress
	})
	return strings.Join(words, " ")
}

// author returns a name such as "broker 3", or "a broker" if the ID isn't clear. The lines of
// ZooKeeper's client don't name the broker.
func (o *origin) author() string {
	if o.broker == "" || o.mixed {
		return "a broker"
	}
	return "broker " + o.broker
}

// brokerIDPattern captures the ID of the broker that logged a message, as in "[Controller id=3]",
// "[KafkaApi-3]", "[ReplicaFetcher replicaId=3, ...]" and "Registered broker 3".
var brokerIDPattern = regexp.MustCompile(`(?:` +
	`\[(?:Controller|Broker|Kafka ?Server|GroupCoordinator|Topic Deletion Manager) (?:id=)?` +
	`|\[KafkaApi-` +
	`|\[ReplicaFetcherManager on broker ` +
	`|(?:ReplicaFetcher replicaId|RequestSendThread controllerId|GroupMetadataManager brokerId|SocketServer brokerId|SocketServer listenerType=\w+, nodeId| broker)=` +
	`|Registered broker ` +
	`|info in ZK for broker ` +
	`)(\d+)`)

// detectBroker looks for the logging broker's ID in a message, and records it in o. It returns the
// ID, or "" if the message has none.
func (o *origin) detectBroker(text string) (id string) {
	if isAboutSegments(text) { // these fill most of a server.log, and vary too much to be cached
		return ""
	}

	// If the message has a bracketed prefix, searching that is enough, and makes a good cache key.
	head := truncate(text, maxHeadBytes)
	if end := strings.IndexByte(head, ']'); end > 0 && head[0] == '[' && !registersAgain(head) {
		head = head[:end]
	} else if !strings.Contains(head, "broker ") {
		return ""
	}

	id, cached := o.brokerByHead[head]
	if cached {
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

// registersAgain reports whether a message is about a broker registering again, in which case the ID
// follows the prefix. The first test is only for speed: a rare letter is faster to search for.
func registersAgain(text string) bool {
	return strings.Contains(text, "ZK") && strings.Contains(text, "info in ZK")
}

// detectBrokerSetting records the broker's ID if an untimed line is its broker.id setting. Until a
// broker has loaded its logs, only the list of its settings shows the ID.
func (r *fileReader) detectBrokerSetting(text string) {
	id, ok := strings.CutPrefix(text, "broker.id = ")
	if !ok || len(r.originIndexes) != 1 {
		return
	}
	if _, digits := leadingNumber(id); digits > 0 && digits == len(id) {
		r.log.origins[r.previous.originIndex].setBroker(id)
	}
}

func (o *origin) setBroker(id string) {
	if o.broker != "" && o.broker != id {
		o.mixed = true
	}
	o.broker = strings.Clone(id)
}

// recordMessage records the time and subject of a message. The id is that of the broker that logged
// it, or "" if the message doesn't show it.
func (o *origin) recordMessage(id string, at int64, text string) {
	if id != "" && (o.lastLineAt[id] != 0 || len(o.lastLineAt) < maxTracked) {
		o.lastLineAt[id] = max(o.lastLineAt[id], at)
	}
	o.earliest = min(cmp.Or(o.earliest, at), at)
	o.latest = max(o.latest, at)
	o.logsSegments = o.logsSegments || isAboutSegments(text)
}

// observeWallTime records the wall-clock time of a component's message, and reports whether the clock
// seems to have been set back. It tracks only components that have an ID.
func (o *origin) observeWallTime(c component, wall int64) (setBack bool) {
	if o.spans[c] == nil {
		if c.id == noID || len(o.spans) >= maxTracked {
			return false
		}
		o.spans[c] = &span{}
	}
	return o.spans[c].observe(wall)
}
