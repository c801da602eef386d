package paste

import (
	"encoding/json"
	"errors"
	"io"
	"strings"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// metadataJSON is the combined JSON schema of kcat -L -J and kstate topics describe --json.
// Pointers distinguish a missing field from a zero value.
type metadataJSON struct {
	ControllerID *int32
	Brokers      *[]brokerJSON
	Topics       []topicJSON
}

type brokerJSON struct {
	ID   *int32
	Name string // "host:port"
}

type topicJSON struct {
	Topic, Error   string
	TopicID        model.Uuid `json:"topic_id"`
	PartitionCount int        `json:"partition_count"`
	Configs        map[string]string
	Deleting       bool
	Partitions     []partitionJSON
}

type partitionJSON struct {
	Partition, Leader   *int32
	Replicas, ISR, ISRs idsJSON // kstate writes "isr", and kcat writes "isrs"
	Adding, Removing    idsJSON
	State, Error        string
}

// isFromKcat reports whether m comes from kcat, which lists the brokers, rather than from kstate.
func (m *metadataJSON) isFromKcat() bool { return m.Brokers != nil }

// isSupported reports whether m appears to come from a supported tool. Other tools also print JSON
// with "brokers" or "topics" fields.
func (m *metadataJSON) isSupported() bool {
	if m.isFromKcat() {
		for _, b := range *m.Brokers {
			if b.ID == nil || b.Name == "" {
				return false
			}
		}
	}

	for _, t := range m.Topics {
		if t.Partitions != nil || t.Error != "" || t.PartitionCount > 0 {
			return true
		}
	}

	// An explicitly empty list is a cluster without topics.
	return m.Topics != nil && len(m.Topics) == 0
}

// idsJSON is a list of broker IDs, encoded either as [1,2] or in kcat's form, [{"id":1},{"id":2}].
// It is nil if the field is missing or null.
type idsJSON []int32

func (l *idsJSON) UnmarshalJSON(data []byte) error {
	ids, err := decodeIDs(data)
	if err != nil || ids == nil {
		return err
	}

	*l = idsJSON{}
	for _, id := range ids {
		if id == nil {
			return errors.New("a broker has no id")
		}
		*l = append(*l, *id)
	}
	return nil
}

// decodeIDs decodes either form of an idsJSON. An element is nil if it has no ID.
func decodeIDs(data []byte) (ids []*int32, err error) {
	var objects []struct{ ID *int32 }
	if err := json.Unmarshal(data, &objects); err != nil || objects == nil {
		err = json.Unmarshal(data, &ids)
		return ids, err
	}

	ids = make([]*int32, len(objects))
	for i, object := range objects {
		ids[i] = object.ID
	}
	return ids, nil
}

// readJSON reads and parses one JSON document. It ignores any trailing text, which is usually a
// shell prompt. If that text looks like more tool output, it is reported as skipped.
func (p *parser) readJSON(in io.Reader) error {
	var m metadataJSON
	decoder := userfile.NewJSONDecoder(in)
	err := decoder.Decode(&m)
	switch {
	case limit.Passed(err):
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

func looksLikeToolOutput(text string) bool {
	return strings.Contains(strings.ToLower(text), "leader") || otherLine(text) != nil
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
	c.putSettings(t, j.Configs, "topic "+model.Printable(j.Topic))

	for i := range j.Partitions {
		p, ok := j.Partitions[i].partition()
		added := ok && c.putPartition(j.Topic, p)
		if !added {
			c.skip("entry %d of topic %s is not a partition that kstate can read", i+1, model.Printable(j.Topic))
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
