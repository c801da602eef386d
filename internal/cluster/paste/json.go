package paste

import (
	"errors"
	"io"
	"strings"

	"kstate/internal/util/limit"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// This file reads the output of kcat -L -J and of kstate topics describe --json. json_schema.go has
// the types into which it is decoded.

// readJSON reads and parses one JSON document. It ignores any trailing text, which is usually a
// shell prompt. If that text looks like more tool output, it is reported as skipped.
func (p *parser) readJSON(in io.Reader) error {
	var m metadataJSON
	decoder := userfile.NewJSONDecoder(in)
	err := decoder.Decode(&m)
	switch {
	case limit.Exceeded(err):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("it begins like the output of kcat -L -J, but is cut off")
	case err != nil:
		return errors.New("it begins like the output of kcat -L -J, but is damaged, or from another tool. " + defaultAdvice)
	case !m.isSupported():
		return errors.New("this JSON is neither a tree file nor the output of kcat -L -J. " + defaultAdvice)
	}

	// A read error can be ignored here, because package userfile reports it.
	unread := io.MultiReader(decoder.Buffered(), in)
	trailing, _ := io.ReadAll(io.LimitReader(unread, limit.PastedLine.Max))
	if looksLikeToolOutput(string(trailing)) {
		p.skip("what follows the first JSON document")
	}

	p.putJSON(&m)
	return nil
}

func looksLikeToolOutput(content string) bool {
	return strings.Contains(strings.ToLower(content), "leader") || otherLine(content) != nil
}

// putJSON adds the topics and brokers of m to c.
func (c *cluster) putJSON(m *metadataJSON) {
	for _, t := range m.Topics {
		if m.isFromKcat() { // kcat prints no count, but it lists all partitions.
			t.PartitionCount = len(t.Partitions)
		}
		c.putJSONTopic(&t)
	}

	if !m.isFromKcat() {
		c.tool = "kstate topics describe"
		return
	}

	c.beginBrokers(len(*m.Brokers))
	for _, b := range *m.Brokers {
		if *b.ID >= 0 {
			c.brokers.addresses[*b.ID] = b.Name
		}
	}
	if m.ControllerID != nil {
		c.brokers.controller = *m.ControllerID
	}
}

func (c *cluster) putJSONTopic(j *topicJSON) {
	t := c.putKcatTopic(j.Topic, j.PartitionCount, j.Error)
	if t == nil {
		return
	}
	t.id = j.TopicID
	t.deleting = j.Deleting
	c.putSettings(t, j.Configs, "topic "+text.Printable(j.Topic))

	for i := range j.Partitions {
		p, ok := j.Partitions[i].partition()
		added := ok && c.putPartition(j.Topic, p)
		if !added {
			c.skip("entry %d of topic %s is not a partition that kstate can read", i+1, text.Printable(j.Topic))
		}
	}
}

// partition converts j. It returns false if a required field is missing or the state is unknown.
func (j *partitionJSON) partition() (partition, bool) {
	hasISR := j.ISR != nil || j.ISRs != nil
	if j.Partition == nil || j.Leader == nil || j.Replicas == nil || !hasISR || isUnknownState(j.State) {
		return partition{}, false
	}

	p := partition{
		leader:       *j.Leader,
		isr:          append(j.ISR, j.ISRs...),
		lacksReplica: strings.Contains(j.Error, replicaNotAvailable),
	}
	p.Partition = *j.Partition
	p.Replicas = j.Replicas
	p.Adding = j.Adding
	p.Removing = j.Removing
	if isOfflineState(j.State) {
		p.leader = model.NoLeader
	}
	return p, true
}
