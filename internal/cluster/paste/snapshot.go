package paste

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file turns a parsed cluster into a Result: a snapshot, and messages about what the paste
// leaves open.

// result returns a snapshot of c, with messages for the user. It fails if c exceeds a size limit.
func (c *cluster) result() (*Result, error) {
	if err := limit.Znodes.Check(c.znodeCount); err != nil {
		return nil, err
	}

	snap := state.NewSnapshot("")
	var truncated []model.TopicPartition
	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		t := c.topics[name]
		for _, n := range slices.Sorted(maps.Keys(t.partitions)) {
			p := t.partitions[n]
			if err := p.checkSize(); err != nil {
				return nil, fmt.Errorf("partition %s: %w", model.TP(name, n), err)
			}
			if p.hasTruncatedReplicas() {
				truncated = append(truncated, model.TP(name, n))
			}
		}
		t.write(snap, name)
	}

	if c.brokers.isComplete() {
		c.brokers.write(snap)
	}
	snap.Config.Paste = c.coverage()
	return &Result{Snapshot: snap, Notes: c.notes(), Doubts: c.doubts(truncated)}, nil
}

// checkSize returns an error if any of p's broker lists is too long.
func (p *partition) checkSize() error {
	longest := max(len(p.Replicas), len(p.isr), len(p.Adding), len(p.Removing), len(p.observers))
	return limit.Replicas.Check(int64(longest))
}

// hasTruncatedReplicas reports whether the broker left a replica out of the list. That is the case
// if it calls a replica unavailable, although every listed replica is in sync.
func (p *partition) hasTruncatedReplicas() bool {
	return p.lacksReplica && len(model.Without(p.Replicas, p.isr)) == 0
}

// coverage returns which kinds of information the paste shows completely.
func (c *cluster) coverage() state.Paste {
	shown := state.Paste{
		Tool:       cmp.Or(c.tool, describeTool),
		Brokers:    c.brokers.isComplete(),
		Settings:   true,
		Partitions: true,
	}
	for _, t := range c.topics {
		isOnlyDeletionMark := t.deleting && len(t.partitions) == 0
		if !isOnlyDeletionMark && (t.settings == nil || t.lacksSetting) {
			shown.Settings = false
		}
		if t.partitionCount <= 0 || t.partitionCount != len(t.partitions) {
			shown.Partitions = false
		}
	}
	return shown
}

// notes returns the messages for Result.Notes.
func (c *cluster) notes() (notes []string) {
	if c.conflicts != nil {
		notes = append(notes, "the paste shows some partitions more than once, "+
			"so kstate uses the last entry: "+text.FirstOf(c.conflicts, maxExamples, ", ")+
			". If they were captured at the same time, one of the queried brokers has stale metadata")
	}
	if c.foreignLines != nil {
		notes = append(notes, "kstate takes line "+text.FirstOf(c.foreignLines, maxExamples, ", ")+
			" of the paste for prose. If a tool printed it, save the whole paste in one encoding")
	}
	return notes
}

// doubts returns the messages for Result.Doubts, given the partitions with truncated replica lists.
func (c *cluster) doubts(truncated []model.TopicPartition) []string {
	var doubts []string
	if truncated != nil {
		doubts = append(doubts, "the broker says that a replica is not available, and has left it out of the list: "+
			text.FirstOf(truncated, maxExamples, ", "))
	}

	if c.skippedCount > 0 {
		doubt := "ignored in the pasted output: " + strings.Join(c.skipped, "; ")
		if more := c.skippedCount - len(c.skipped); more > 0 {
			doubt += fmt.Sprintf("; and %d more", more)
		}
		doubts = append(doubts, doubt)
	}
	return doubts
}
