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
type metadataJSON struct {
	ControllerID *int32
	Brokers      *[]struct {
		ID   *int32
		Name string
	}
	Topics []struct {
		Topic, Error   string
		TopicID        model.Uuid `json:"topic_id"`
		PartitionCount int        `json:"partition_count"`
		Configs        map[string]string
		Deleting       bool
		Partitions     []partitionJSON
	}
}

// understood reports whether m appears to come from a supported tool. Other tools also print JSON
// with "brokers" or "topics" fields.
func (m *metadataJSON) understood() bool {
	if m.Brokers != nil {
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
	return m.Topics != nil && len(m.Topics) == 0
}

type partitionJSON struct {
	Partition, Leader   *int32
	Replicas, ISR, ISRs idsJSON
	Adding, Removing    idsJSON
	State, Error        string
}

// idsJSON is a list of broker IDs, encoded either as [1,2] or in kcat's form, [{"id":1},{"id":2}].
type idsJSON []int32

func (l *idsJSON) UnmarshalJSON(data []byte) error {
	var ids []*int32
	var objects []struct{ ID *int32 }
	if json.Unmarshal(data, &objects) == nil && objects != nil {
		ids = []*int32{}
		for _, o := range objects {
			ids = append(ids, o.ID)
		}
	} else if err := json.Unmarshal(data, &ids); err != nil || ids == nil {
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

// readJSON reads and parses one JSON document. It ignores any trailing text, which is usually a
// shell prompt. If that text looks like more tool output, it is reported as skipped.
func (t *parser) readJSON(in io.Reader) error {
	var m metadataJSON
	decoder := userfile.NewJSONDecoder(in)
	switch err := decoder.Decode(&m); {
	case limit.Passed(err):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("it begins like the output of kcat -L -J, but is cut off")
	case err != nil:
		return errors.New("it begins like the output of kcat -L -J, but is damaged, or from another tool. " + defaultAdvice)
	case !m.understood():
		return errors.New("this JSON is neither a tree file nor the output of kcat -L -J. " + defaultAdvice)
	}
	rest, _ := io.ReadAll(io.LimitReader(io.MultiReader(decoder.Buffered(), in), limit.PastedLine.Max)) // package userfile reports an error itself
	if strings.Contains(strings.ToLower(string(rest)), "leader") || otherLine(string(rest)) != nil {
		t.skip("what follows the first JSON document")
	}
	t.putJSON(&m)
	return nil
}

func (c *cluster) putJSON(m *metadataJSON) {
	for _, j := range m.Topics {
		if m.Brokers != nil {
			j.PartitionCount = len(j.Partitions)
		}
		t := c.putKcatTopic(j.Topic, j.PartitionCount, j.Error)
		if t == nil {
			continue
		}
		t.id, t.deleting = j.TopicID, j.Deleting
		c.putSettings(t, j.Configs, "topic "+model.Printable(j.Topic))
		for i := range j.Partitions {
			if p, ok := j.Partitions[i].partition(); !ok || !c.putPartition(j.Topic, p) {
				c.skip("entry %d of topic %s is not a partition that kstate can read", i+1, model.Printable(j.Topic))
			}
		}
	}
	if c.tool = "kstate topics describe"; m.Brokers == nil {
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

func (j *partitionJSON) partition() (p partition, ok bool) {
	if j.Partition == nil || j.Leader == nil || j.Replicas == nil || j.ISR == nil && j.ISRs == nil {
		return p, false
	}
	p = partition{leader: *j.Leader, isr: append(j.ISR, j.ISRs...), lacksReplica: lacksReplica(j.Error)}
	p.Partition, p.Replicas, p.Adding, p.Removing = *j.Partition, j.Replicas, j.Adding, j.Removing
	if isOfflineState(j.State) {
		p.leader = model.NoLeader
	}
	return p, !isUnknownState(j.State)
}
