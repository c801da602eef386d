package triage

import (
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// All times in this package are Unix milliseconds. never is the time of an event that the logs
// don't show.
const never = 0

func elapsed(from, to int64) time.Duration { return time.Duration(to-from) * time.Millisecond }

// maxNames bounds the number of brokers, directories and clients that are remembered. No real log
// has as many.
const maxNames = 1000

// A history accumulates everything learned from the lines read so far. It splits the log of each
// broker into runs, one for each lifetime of the process, and counts each run's problems in tallies.
type history struct {
	cluster    Cluster
	from       int64 // earlier problems are reported only if they still need action
	lineNumber int   // of the current line; timestamps are too coarse to order one request's lines
	brokers    map[kafkalog.Writer]*broker

	problemCounts
	controllerView

	// A topic is watched once a problem names it. To save memory, the lines that could end a
	// problem are recorded only for watched topics.
	watched map[string]watchedTopic
	roles   map[model.TopicPartition]role // for the partitions of watched topics
}

// problemCounts holds the counts of the warnings and errors.
type problemCounts struct {
	tallies        []*tally                        // ordered by first line
	latest         map[tallyKey]*tally             // the newest tally of each problem
	offlineTallies map[model.TopicPartition]*tally // each offline partition's latest tally (see carryOver)
	harmlessLines  int                             // the number of lines that healthy brokers also log
}

// A controllerView holds what the controllers have logged about the cluster.
type controllerView struct {
	term           controllerTerm
	memberships    map[int32]*membership // by broker ID
	firstListingAt int64                 // when a controller first listed the live brokers
	deletions      map[string]*Work
	moves          map[model.TopicPartition]*Work
}

type watchedTopic struct {
	goneAt int64 // the last time at which the topic was known not to exist, or never
}

func newHistory(cluster Cluster, from int64) *history {
	return &history{
		cluster: cluster,
		from:    from,
		brokers: map[kafkalog.Writer]*broker{},
		problemCounts: problemCounts{
			latest:         map[tallyKey]*tally{},
			offlineTallies: map[model.TopicPartition]*tally{},
		},
		controllerView: controllerView{
			memberships: map[int32]*membership{},
			deletions:   map[string]*Work{},
			moves:       map[model.TopicPartition]*Work{},
		},
		watched: map[string]watchedTopic{},
		roles:   map[model.TopicPartition]role{},
	}
}

// ensureBroker returns the history of the broker w, creating it if necessary. Once there are
// maxNames brokers, new broker IDs share one history.
func (h *history) ensureBroker(w kafkalog.Writer) *broker {
	if b := h.brokers[w]; b != nil {
		return b
	}
	if w.Broker != unknown && len(h.brokers) >= maxNames {
		return h.ensureBroker(kafkalog.Writer{Broker: unknown})
	}

	b := &broker{
		Writer:      w,
		awaiting:    map[endLine]map[*tally]bool{},
		resetLines:  map[model.TopicPartition]int{},
		truncations: map[model.TopicPartition]int64{},
	}
	b.lastRun = &run{broker: b}
	b.runs = []*run{b.lastRun}
	h.brokers[w] = b
	return b
}

// ensureMembership returns a broker's membership, creating it if necessary. Once there are maxNames
// memberships, a new one isn't stored.
func (h *history) ensureMembership(id int32) *membership {
	m := h.memberships[id]
	if m == nil {
		m = &membership{}
		if len(h.memberships) < maxNames {
			h.memberships[id] = m
		}
	}
	return m
}

func (h *history) watches(topic string) bool {
	_, watched := h.watched[topic]
	return watched
}

func (h *history) watchTopic(topic string) {
	if !h.watches(topic) {
		h.watched[topic] = watchedTopic{goneAt: never}
	}
}

// isAnyDown reports whether some broker with a known ID is shutting down, has stopped or has failed.
func (h *history) isAnyDown() bool {
	for _, b := range h.brokers {
		if b.Broker != unknown && b.lastRun.phase >= stopping {
			return true
		}
	}
	return false
}

// A membership records when a broker joined and left the cluster, according to other brokers' logs.
type membership struct {
	live         bool
	registeredAt int64 // when the controller last saw the broker join
	lostAt       int64 // when the controller last saw it leave
	joinedISRAt  int64 // when the broker last joined an ISR

	controlledShutdown bool // the broker has requested one since it registered

	// lostBy is the run of the controller that lost the broker without a controlled shutdown. It is
	// cleared when that controller resigns.
	lostBy *run
}
