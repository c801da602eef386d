package kafkalog

import (
	"regexp"
	"slices"
	"strings"
)

// origin is a file, or the lines of one pod or host in it.
type origin struct {
	file   *file
	broker string // the id that its lines have named as their own
	mixed  bool   // they have named several
	log    string // its name, which the files of a rotated log share

	earliest, latest int64 // of all its lines; ms since 1970
	lastSign         int64 // see keepSignOfLife
	storesLogs       bool  // see isAboutSegments
	kafkaLogger      bool  // a line names one of a broker's loggers
	otherLogger      bool  // a line names another
	skipped          bool  // see skipOtherPrograms

	clock   clock
	spans   map[writer]*span
	scanned map[string]string // heads of lines that name has seen, with the id in each
	ends    map[string]int64  // the time of the last line that has named each broker
}

// author is "broker 3", or "a broker" if that is not clear. The lines of ZooKeeper's client don't
// name the broker.
func (o *origin) author() string {
	if o.broker == "" || o.mixed {
		return "a broker"
	}
	return "broker " + o.broker
}

// ownID finds the id of the broker that writes a log.
var ownID = regexp.MustCompile(`(?:\[(?:Controller|Broker|Kafka ?Server|GroupCoordinator|Topic Deletion Manager) (?:id=)?|\[KafkaApi-|\[ReplicaFetcherManager on broker |(?:ReplicaFetcher replicaId|RequestSendThread controllerId|GroupMetadataManager brokerId|SocketServer brokerId|SocketServer listenerType=\w+, nodeId| broker)=|Registered broker |info in ZK for broker )(\d+)`)

// maxRemembered bounds each of the maps that grow with the content of a file.
const maxRemembered = 1000

// name looks for the id of the broker in a line. It is empty if there is none.
func (o *origin) name(text string) (id string) {
	if isAboutSegments(text) { // these are most of a server.log, and too different to be remembered
		return ""
	}
	head := text[:min(len(text), longestHead)]
	if end := strings.IndexByte(head, ']'); end > 0 && head[0] == '[' && !registersAgain(head) {
		head = head[:end]
	} else if !strings.Contains(head, "broker ") {
		return ""
	}
	id, known := o.scanned[head]
	if known {
		return id
	}
	if m := ownID.FindStringSubmatch(head); m != nil {
		id = strings.Clone(m[1])
		o.setBroker(id)
	}
	if len(o.scanned) < maxRemembered {
		o.scanned[strings.Clone(head)] = id
	}
	return id
}

// noteEnd takes the time of a line, and the broker that it has named, if any.
func (o *origin) noteEnd(id string, at int64) {
	if id != "" && (o.ends[id] != 0 || len(o.ends) < maxRemembered) {
		o.ends[id] = max(o.ends[id], at)
	}
}

func (o *origin) setBroker(id string) {
	o.mixed = o.mixed || o.broker != "" && o.broker != id
	o.broker = strings.Clone(id)
}

// nameBySetting takes a line without a time. Until a broker has loaded its logs, only the list of its settings has its id.
func (r *fileReader) nameBySetting(text string) {
	if id, ok := strings.CutPrefix(text, "broker.id = "); ok && len(r.origins) == 1 {
		if _, n := digits(id); n > 0 && n == len(id) {
			r.log.origins[r.lastOrigin].setBroker(id)
		}
	}
}

// registersAgain first looks for what is rare, and so found fast.
func registersAgain(text string) bool {
	return strings.Contains(text, "ZK") && strings.Contains(text, "info in ZK")
}

// label is a prefix without what changes from line to line: times, and the line numbers of grep -n.
func label(prefix string) string {
	if len(prefix) < 2 {
		return ""
	}
	words := strings.FieldsFunc(prefix, func(r rune) bool { return strings.ContainsRune(" \t:[],\"", r) })
	return strings.Join(slices.DeleteFunc(words, func(word string) bool {
		return strings.Trim(word, "0123456789-+.TZ") == "" && strings.Count(word, ".") < 3 // not an IP address
	}), " ")
}

func (r *fileReader) originOf(prefix string) (int64, *origin) {
	name := label(prefix)
	index, known := r.origins[name]
	if !known && len(r.origins) > maxRemembered { // the prefixes are no names
		name = ""
		index, known = r.origins[name]
	}
	if !known {
		index = int64(len(r.log.origins))
		r.origins[strings.Clone(name)] = index
		r.log.origins = append(r.log.origins, &origin{file: r.file, log: logName(r.name, name), spans: map[writer]*span{},
			scanned: map[string]string{}, ends: map[string]int64{}})
	}
	return index, r.log.origins[index]
}
