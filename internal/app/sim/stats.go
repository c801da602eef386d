package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Stats holds event counts for one or more seeds.
type Stats struct {
	Seeds            int            `json:"seeds"`
	Steps            int            `json:"steps"`
	VirtualMillis    int64          `json:"virtual_ms"`
	Faults           map[string]int `json:"faults"`
	Actions          int            `json:"actions"`
	Failovers        int            `json:"failovers"`
	Elections        map[string]int `json:"elections"`
	UncleanElections int            `json:"unclean_elections"`
	Deletions        int            `json:"deletions"`
	ReplicasDeleted  int            `json:"replicas_deleted"`
	Reassignments    int            `json:"reassignments"`
	Uncontrolled     int            `json:"uncontrolled_shutdowns"`
	Requests         int            `json:"requests"`
	Refused          int            `json:"requests_refused"`
	Resent           int            `json:"requests_resent"`
	Unanswered       int            `json:"requests_unanswered"`
	Transactions     int64          `json:"transactions"`
	Excluded         map[string]int `json:"excluded"`
}

// NewStats returns an empty Stats with its maps initialized.
func NewStats() Stats {
	return Stats{Faults: map[string]int{}, Elections: map[string]int{}, Excluded: map[string]int{}}
}

func (s Stats) String() string {
	var out strings.Builder
	fmt.Fprintf(&out, "%d seeds: %d steps in %s of virtual time\n", s.Seeds, s.Steps, (time.Duration(s.VirtualMillis) * time.Millisecond).Round(time.Second))
	fmt.Fprintf(&out, "%d transactions; %d requests to brokers, %d refused, %d sent again, %d unanswered\n", s.Transactions, s.Requests, s.Refused, s.Resent, s.Unanswered)
	fmt.Fprintf(&out, "%d failovers; %d actions of operators, among them %d deletions, %d reassignments; %d replicas deleted\n", s.Failovers, s.Actions, s.Deletions, s.Reassignments, s.ReplicasDeleted)
	for _, x := range []struct {
		title  string
		counts map[string]int
	}{{fmt.Sprintf("elections with a leader (%d unclean), by strategy", s.UncleanElections), s.Elections}, {"faults", s.Faults}, {"left out, being Kafka's own dead ends", s.Excluded}} {
		fmt.Fprintf(&out, "%s:\n", x.title)
		for _, name := range slices.Sorted(maps.Keys(x.counts)) {
			fmt.Fprintf(&out, "  %7d  %s\n", x.counts[name], name)
		}
	}
	return out.String()
}

func (s *Stats) fault(f Fault) { s.Faults[string(f)]++ }

// Add adds the counts in o to s.
func (s *Stats) Add(o Stats) {
	s.Seeds += o.Seeds
	s.Steps += o.Steps
	s.VirtualMillis += o.VirtualMillis
	s.Actions += o.Actions
	s.Failovers += o.Failovers
	s.UncleanElections += o.UncleanElections
	s.Deletions += o.Deletions
	s.ReplicasDeleted += o.ReplicasDeleted
	s.Reassignments += o.Reassignments
	s.Uncontrolled += o.Uncontrolled
	s.Requests += o.Requests
	s.Refused += o.Refused
	s.Resent += o.Resent
	s.Unanswered += o.Unanswered
	s.Transactions += o.Transactions
	for _, x := range []struct{ to, from map[string]int }{{s.Faults, o.Faults}, {s.Elections, o.Elections}, {s.Excluded, o.Excluded}} {
		for k, n := range x.from {
			x.to[k] += n
		}
	}
}

// Stats returns the simulation's statistics so far.
func (s *Sim) Stats() Stats {
	out := NewStats()
	out.Add(s.stats)
	out.Seeds, out.Steps, out.VirtualMillis, out.Transactions = 1, s.steps, s.now/1000, s.monitor.zxid
	return out
}
