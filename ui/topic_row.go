package ui

import (
	"strings"

	"kstate/model"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

type topicRow struct {
	*model.Topic
	view    *model.View
	found   *model.Attention // may be nil
	service model.TopicService
}

func topicRowOf(f *model.Frame, name string) topicRow {
	return topicRow{f.View.Topic(name), f.View, f.Attention, servicesOf(f).Topic(name)}
}

// unreadable counts the partitions whose state znodes cannot be read.
func (t topicRow) unreadable() (n int) {
	if _, anywhere := t.view.UnreadableCounts(); anywhere == 0 {
		return 0
	}
	for _, p := range t.Partitions() {
		if p.Unreadable != "" {
			n++
		}
	}
	return n
}

func (t topicRow) deleting() bool { return t.view.IsQueued(t.Name) }

func (t topicRow) offline() bool { return t.service.Counts[model.ServiceOffline] > 0 }

func (t topicRow) refusing() bool { return t.service.Counts.Refusing() > 0 }

func (t topicRow) underReplicated() bool { return t.service.UnderReplicated > 0 }

// replicationFactor is the least and the greatest of its partitions, without the replicas that are being removed.
func (t topicRow) replicationFactor() (least, greatest int) {
	searched := 0
	for _, p := range t.Partitions() {
		n := len(p.Assignment.Target())
		if searched == 0 {
			least = n
		}
		least = min(least, n)
		greatest = max(greatest, n)
		searched++
		if searched == partitionsSearched || searched >= partitionsSampled && n*t.PartitionCount() == replicaCount(t.Topic) {
			break
		}
	}
	return least, greatest
}

// partitionsSampled is how many partitions stand for a topic that looks uniform, so that a frame stays cheap.
const partitionsSampled = 16

func (t topicRow) leastFactor() int {
	least, _ := t.replicationFactor()
	return least
}

func (t topicRow) factorText() string {
	least, greatest := t.replicationFactor()
	if least < greatest {
		return itoa(least) + "-" + itoa(greatest)
	}
	return words.NumberIf(least > 0, int32(least))
}

// minISR is 0 if it is not known. Unless the topic has a value of its own, each leader's applies.
func (t topicRow) minISR() (n int) {
	searched := 0
	for _, p := range t.Partitions() {
		if t.found == nil || searched == partitionsSampled {
			break
		}
		n = max(n, t.found.MinISR.Of(t.Name, p))
		searched++
	}
	return n
}

func (t topicRow) minISRText() string {
	if n := t.minISR(); n > 0 {
		return itoa(n)
	}
	return "unknown"
}

func (t topicRow) style() style {
	switch {
	case t.Unreadable != "" || t.unreadable() > 0 || t.offline() || t.refusing():
		return bad
	case t.PartitionCounts[model.OfflinePartition] > 0 && !t.deleting(): // as in the graphs; a replay of logs has no verdict
		return bad
	case t.underReplicated() || t.view.TopicsIneligibleForDeletion.Has(t.Name) || story.FoundAbout(t.found, t.Name).Waits != nil:
		return warn
	}
	return plain
}

// notes says what happens to a topic, the most urgent first.
func (t topicRow) notes() string {
	var notes []string
	add := func(on bool, note string) {
		if on {
			notes = append(notes, note)
		}
	}
	add(t.Unreadable != "", "unreadable: "+t.Unreadable)
	unreadable := t.unreadable()
	add(unreadable > 0, model.Plural(unreadable, "partition")+" unreadable")
	notes = append(notes, serviceNotes(t.service)...)
	waits := words.BlockersText(story.FoundAbout(t.found, t.Name).Waits)
	add(t.deleting() && waits != "", "deletion waits for "+waits)
	add(t.deleting() && waits == "", "being deleted")
	add(t.Reassigning > 0, "reassigning "+itoa(t.Reassigning))
	return strings.Join(notes, ", ")
}

func replicaCount(t *model.Topic) int {
	n := 0
	for _, c := range t.ReplicaCounts {
		n += c
	}
	return n
}

// partitionsSearched is how far a frame looks for trouble by itself. Beyond, only the findings lead there.
const partitionsSearched = 1000
