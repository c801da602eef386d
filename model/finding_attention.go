package model

import (
	"slices"
	"time"
)

// Attention is what is wrong with a cluster, ready for the screen: counted, grouped by cause, and
// with what helps. It never changes; a newer one replaces it.
type Attention struct {
	Health
	BrokersDown      int
	DeletionsWaiting int
	// OfflineDeleting counts the offline partitions of topics that are being deleted, which Health leaves out.
	OfflineDeleting int
	MinISR          *MinISR // nil if there are no znodes
	// Unknown says why the counts can't be trusted; empty if they can.
	Unknown   string
	Concerns  []Concern  // worst first
	Migration *Migration // nil if there is none
	View      *View      // what the znodes show, from which all this follows; nil if there are none
	Trying    bool       // remedies are still being tried
	// Brokers has what each has said since it last started; nil if they were not asked.
	Brokers map[int32]BrokerReport
	// Flapping has the replicas that flap, or whose brokers do. It leaves out those of offline partitions, for
	// which any leader is better than none.
	Flapping map[Replica]bool `json:"-"`
	// Sizes has the topics whose size is at least partly known. It is empty unless the brokers were queried.
	Sizes map[string]TopicSize `json:"-"`
	// Deletions has the topics that are marked for deletion.
	Deletions map[string]Deletion
	// Gaps are what the brokers have not told, and why.
	Gaps []string
	// Assumed is what kstate assumes to call the partitions with ServiceAssumed writable; empty if there are none.
	Assumed string

	Services *Services           // nil if there are no znodes
	Departed map[int32]Departure // the brokers that kstate has seen go down
	Drained  map[int32]Drain     // the brokers that kstate has drained, and not restored
}

// Departure is the last registration of a broker, and when kstate saw it end.
type Departure struct {
	Broker Broker
	At     time.Time
}

// Drain is the state of a drained broker.
type Drain struct {
	Since time.Time
	Sole  int    // partitions of which it is the only in-sync replica
	Later string // a later change that has to be undone first; empty if there is none
}

// Deletion is what the findings say about the deletion of a topic.
type Deletion struct {
	Since int64     // when it was requested, in ms since 1970; 0 if that is not known
	Waits *Blockers // nil if nothing is known to block it

	LeftBehind bool // the topic's znodes are gone, and the controller is not going to remove the request
}

// Blockers are what a deletion waits for.
type Blockers struct {
	Brokers []int32 // that are down, or don't answer
	Other   string  // anything else, in words that can follow "waits for"
	Doubted bool    // an observer cannot tell whether the controller is still waiting for them
}

// Concern is one line of what needs attention: a finding, or several of one kind.
type Concern struct {
	Key      string // stays the same as long as the concern is there
	Kind     string // as in Finding
	Severity Severity
	Text     string
	Headline string // Text without its details: "5 partitions are offline"
	Label    string // for the list of its partitions or topics, without their number: "offline"
	Count    int    // of its findings
	LeftOut  int    // how many of them have no remedy because none was tried for them
	First    string // the text of the first one, if there are several
	About    Subject
	// Since is when it began, in ms since 1970. Earlier: it was there by then, and nobody knows
	// how long before.
	Since   int64
	Earlier bool

	Partitions []TopicPartition // sorted; nil if it is not about partitions
	Topics     []string         // sorted; nil if it is not about topics
	Others     []string         // the names of its subjects that are neither partitions nor topics
	Fix        []Fix            // the most harmless first
	Effects    []Concern        // what follows from it
}

// Fix is a remedy for a concern.
type Fix struct {
	Remedy
	Tried bool      // on a copy, where it helps
	Helps []Subject // of the findings that it helps with
}

// Has tells whether the concern is about a partition.
func (c *Concern) Has(tp TopicPartition) bool {
	_, ok := slices.BinarySearchFunc(c.Partitions, tp, TopicPartition.Compare)
	return ok
}

// All yields each concern, followed by its effects. A nil Attention has none.
func (a *Attention) All(yield func(*Concern) bool) {
	if a == nil {
		return
	}
	for i := range a.Concerns {
		c := &a.Concerns[i]
		if !yield(c) {
			return
		}
		for j := range c.Effects {
			if !yield(&c.Effects[j]) {
				return
			}
		}
	}
}

// Find returns the concern with that key, or nil.
func (a *Attention) Find(key string) *Concern {
	for c := range a.All {
		if c.Key == key {
			return c
		}
	}
	return nil
}
