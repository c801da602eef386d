package paste

import (
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/lazy"
	"kstate/internal/limit"
	"kstate/internal/userfile"
	"kstate/model"
)

const kcatTool = "kcat -L"

var (
	kcatBrokers   = lazy.Regexp(`(?:^|\s)(\d+) brokers:\s*$`)
	kcatBroker    = lazy.Regexp(`(?:^|\s)broker (\d{1,9}) at (\S+)(\s+\(controller\))?\s*$`)
	kcatTopic     = lazy.Regexp(`(?:^|\s)topic ["“](.*)["”] with (\d+) partitions:(.*)`)
	kcatPartition = lazy.Regexp(`(?:^|\s)partition (\d{1,9}), leader (-1|\d{1,9}), replicas: ([\d,]*), isrs: ?((?:\d+(?:,\d+)*)?)(?:, (\S.*)|\s|$)`)
)

// addKcat takes a line of kcat -L.
func (t *text) addKcat(line string) bool {
	find := func(word string, e func() *regexp.Regexp) []string {
		if !strings.Contains(line, word) {
			return nil
		}
		return e().FindStringSubmatch(line)
	}
	if m := find(" brokers:", kcatBrokers); m != nil {
		n, _ := strconv.Atoi(m[1]) // too many: the list is not whole
		t.beginBrokers(n)
	} else if m := find(" at ", kcatBroker); m != nil && t.brokers != nil {
		if t.brokers[number(m[1])] = m[2]; m[3] != "" {
			t.controller = number(m[1])
		}
	} else if m := find(" partitions:", kcatTopic); m != nil {
		n, _ := strconv.Atoi(m[2]) // 0: not known
		t.topic = m[1]
		t.putKcatTopic(m[1], n, strings.TrimSpace(m[3]))
	} else if t.topic != "" && strings.Contains(line, ", leader") {
		if !t.addKcatPartition(kcatPartition().FindStringSubmatch(line)) {
			t.skip("line %d is cut off, or has no partition that kstate can read", t.line)
		}
	} else {
		return false
	}
	return true
}

func (t *text) addKcatPartition(m []string) bool {
	if m == nil {
		return false
	}
	replicas, replicasOK := parseIDs(m[3])
	isr, isrOK := parseIDs(m[4])
	p := partition{leader: number(m[2]), isr: isr, lacksReplica: lacksReplica(m[5])}
	p.Partition, p.Replicas = number(m[1]), replicas
	return replicasOK && isrOK && t.putPartition(t.topic, p)
}

// putKcatTopic leaves out a topic of which the broker has told nothing but an error.
func (c *cluster) putKcatTopic(name string, partitions int, failure string) *topic {
	c.tool = kcatTool
	if partitions == 0 && failure != "" {
		c.skip("topic %s: %s", model.Printable(name), model.Printable(failure))
		return nil
	}
	t := c.topicNamed(name)
	if t == nil {
		c.skip("%q is no name of a topic", name)
		return nil
	}
	t.count = partitions
	return t
}

// lacksReplica finds the error with which a broker says that a replica is down. To old clients it
// does not name that replica at all.
func lacksReplica(failure string) bool { return strings.Contains(failure, "Replica not available") }

// number reads up to nine digits that an expression has matched.
func number(digits string) int32 {
	n, _ := strconv.ParseInt(digits, 10, 32)
	return int32(n)
}

// metadataJSON has the fields of kcat -L -J, and those of kstate topics describe --json.
type metadataJSON struct {
	ControllerID *int32
	Brokers      *[]struct {
		ID   int32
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

type partitionJSON struct {
	Partition, Leader   *int32
	Replicas, ISR, ISRs idsJSON
	Adding, Removing    idsJSON
	State, Error        string
}

// idsJSON is [1,2], or [{"id":1},{"id":2}] as kcat has it.
type idsJSON []int32

func (l *idsJSON) UnmarshalJSON(data []byte) error {
	var objects []struct{ ID *int32 }
	if json.Unmarshal(data, &objects) != nil || objects == nil {
		return json.Unmarshal(data, (*[]int32)(l))
	}
	*l = idsJSON{}
	for _, o := range objects {
		if o.ID == nil {
			return errors.New("a broker has no id")
		}
		*l = append(*l, *o.ID)
	}
	return nil
}

// readJSON reads one document. What follows it is the next prompt, unless it is about partitions too.
func (t *text) readJSON(in io.Reader) error {
	var m metadataJSON
	decoder := userfile.NewJSONDecoder(in)
	switch err := decoder.Decode(&m); {
	case limit.Passed(err):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("it begins like the output of kcat -L -J, but is cut off")
	case err != nil:
		return errors.New("it begins like the output of kcat -L -J, but is damaged, or from another tool")
	}
	rest, _ := io.ReadAll(io.LimitReader(io.MultiReader(decoder.Buffered(), in), limit.PastedLine.Max)) // package userfile reports an error itself
	if strings.Contains(strings.ToLower(string(rest)), "leader") {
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
		t.id, t.settings, t.deleting = j.TopicID, j.Configs, j.Deleting
		for i := range j.Partitions {
			if p, ok := j.Partitions[i].partition(); !ok || !c.putPartition(j.Topic, p) {
				c.skip("entry %d of topic %s is no partition that kstate can read", i+1, model.Printable(j.Topic))
			}
		}
	}
	if c.tool = "kstate topics describe"; m.Brokers == nil {
		return
	}
	c.beginBrokers(len(*m.Brokers))
	for _, b := range *m.Brokers {
		if b.ID >= 0 {
			c.brokers[b.ID] = b.Name
		}
	}
	if m.ControllerID != nil {
		c.controller = *m.ControllerID
	}
}

func (j *partitionJSON) partition() (p partition, ok bool) {
	if j.Partition == nil || j.Leader == nil || j.Replicas == nil || j.ISR == nil && j.ISRs == nil {
		return p, false
	}
	p = partition{leader: *j.Leader, isr: append(j.ISR, j.ISRs...), lacksReplica: lacksReplica(j.Error)}
	p.Partition, p.Replicas, p.Adding, p.Removing = *j.Partition, j.Replicas, j.Adding, j.Removing
	return p, p.noteState(j.State)
}
