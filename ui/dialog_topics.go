package ui

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// brokerIDs reads a list like 1,2,3.
func brokerIDs(text string) ([]int32, error) {
	ids, err := model.ParseIDs(text, ",")
	if err != nil {
		return nil, fmt.Errorf("%w; enter a list such as 1,2,3", err)
	}
	for i, id := range ids {
		if slices.Contains(ids[:i], id) {
			return nil, fmt.Errorf("broker %d appears twice in %s", id, text)
		}
	}
	return ids, nil
}

// knownBrokers checks that all brokers exist, up or down. In the lab, a new one would be made.
func knownBrokers(d *dashboard, ids []int32) error {
	var all []int32
	for i := range d.frame.Brokers {
		all = append(all, d.frame.Brokers[i].ID)
	}
	for _, id := range ids {
		if !slices.Contains(all, id) {
			return fmt.Errorf("there is no broker %d (brokers: %s)", id, model.IDsOrNone(all))
		}
	}
	return nil
}

// usualFactor is proposed for a real cluster whose default replication factor is not known.
const usualFactor = 3

// topicDefaults are the partitions and the replication factor that the form proposes.
func topicDefaults(f *model.Frame) (partitions, factor string) {
	partitions, factor = "1", "1"
	if f.Mode == model.AdminMode {
		factor = itoa(max(1, min(usualFactor, len(placeable(f)))))
	}
	if f.Term == nil {
		return partitions, factor
	}
	for _, setting := range f.Term.Settings {
		switch name, value, _ := strings.Cut(setting, "="); name {
		case "num.partitions":
			partitions = value
		case "default.replication.factor":
			factor = value
		}
	}
	return partitions, factor
}

func newCreateTopic(d *dashboard) dialog {
	partitions, factor := topicDefaults(d.frame)
	return &form{name: "Create a topic", yes: enterDoes(d, toQuestion),
		fields: []formField{{label: "name", input: newInput(""), long: true}, newField("partitions", partitions, ""), newField("replication factor", factor, ""),
			newField("assignment", "", "or brokers: 1,2;2,3"), newField("config", "", "key=value,...")},
		build: buildCreateTopic, below: layoutLines}
}

// maxPlaced is the most partitions that are placed while one types. The controller places more.
const maxPlaced = 10_000

// placeable are the brokers that can get replicas. For old brokers, kstate registers as one.
func placeable(f *model.Frame) []model.Broker {
	return slices.DeleteFunc(slices.Clone(f.Cluster().Brokers()), func(b model.Broker) bool {
		return f.Controller.Self && f.Mode == model.ControlMode && b.ID == f.Controller.ID
	})
}

// layoutOf chooses the brokers as Kafka does, so that what is shown is what is created. Kafka begins with a
// random broker; this begins with the one that leads least. On a real cluster the plan has the layout.
func layoutOf(f *model.Frame, c model.CreateTopic) [][]int32 {
	if f.Mode.Plans() || c.Partitions > maxPlaced {
		return nil
	}
	brokers, v, start := placeable(f), f.Cluster(), 0
	for i := range brokers {
		if v.Leads(brokers[i].ID) < v.Leads(brokers[start].ID) {
			start = i
		}
	}
	return model.Place(brokers, c.Partitions, c.ReplicationFactor, 0, start, v.TopicCount)
}

// layoutLines shows where the replicas would go.
func layoutLines(d *dashboard, v []string) (out []line) {
	const shown = 8
	v[0], v[4] = "a-name-is-not-needed-yet", ""
	c, _ := buildCreateTopic(d, v)
	topic, _ := c.(model.CreateTopic)
	if topic.Assignment == nil {
		return nil
	}
	for _, figure := range model.Balance(topic.Assignment, placeable(d.frame)) {
		out = append(out, line{{good, figure}})
	}
	var parts []string
	for i, replicas := range topic.Assignment {
		parts = append(parts, itoa(i)+"→"+model.JoinIDs(replicas))
	}
	return append(out, canvas.WrapText(plain, "layout: "+model.FirstOf(parts, shown, "  "), minWidth-frameWidth, 0)...)
}

func buildCreateTopic(d *dashboard, v []string) (model.Command, error) {
	c := model.CreateTopic{Topic: v[0]}
	err := model.ValidateTopicName(c.Topic)
	if err == nil && d.frame.Cluster().IsQueued(c.Topic) {
		err = fmt.Errorf("topic %s is being deleted: wait until it is gone", c.Topic)
	} else if err == nil && d.frame.Cluster().KnowsTopic(c.Topic) {
		err = fmt.Errorf("topic %s already exists", c.Topic)
	}
	if err == nil && v[3] != "" {
		if c.Assignment, err = assignmentLists(v[3]); err == nil {
			c.Partitions, c.ReplicationFactor = len(c.Assignment), len(c.Assignment[0])
			err = knownBrokers(d, slices.Concat(c.Assignment...))
		}
	} else if err == nil {
		if c.Partitions, err = number("partitions", v[1], 1); err == nil {
			c.ReplicationFactor, err = number("replication factor", v[2], 1)
			c.Assignment = layoutOf(d.frame, c)
		}
	}
	if err == nil {
		c.Config, err = configPairs(v[4])
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// assignmentLists reads the replicas of each partition, like 1,2;2,3.
func assignmentLists(text string) ([][]int32, error) {
	var lists [][]int32
	for part := range strings.SplitSeq(text, ";") {
		ids, err := brokerIDs(part)
		if err != nil {
			return nil, err
		}
		if len(lists) > 0 && len(ids) != len(lists[0]) {
			return nil, fmt.Errorf("partition 0 has %d replicas but partition %d has %d; all need the same number", len(lists[0]), len(lists), len(ids))
		}
		lists = append(lists, ids)
	}
	return lists, nil
}

func configPairs(text string) (map[string]string, error) {
	if text == "" {
		return nil, nil
	}
	m := map[string]string{}
	last := ""
	for part := range strings.SplitSeq(text, ",") {
		if last != "" && !strings.Contains(part, "=") { // the value is a list
			m[last] += "," + strings.TrimSpace(part)
			continue
		}
		k, v, err := model.ParseSetting(part)
		if err != nil {
			return nil, err
		}
		m[k], last = v, k
	}
	for k, v := range m {
		if strings.HasPrefix(v, "[") && strings.HasSuffix(v, "]") { // as kafka-configs takes a list
			m[k] = v[1 : len(v)-1]
		}
	}
	return m, nil
}

func newAddPartitions(d *dashboard) dialog {
	topic, total := d.row().Topic, ""
	if t := d.frame.Cluster().Topic(topic); t != nil {
		total = itoa(t.PartitionCount() + 1)
	}
	f := &form{name: "Add partitions", yes: enterDoes(d, toQuestion),
		fields: []formField{newField("topic", topic, "").picking(offerTopics), newField("total partitions", total, "must increase")},
		build:  buildAddPartitions}
	if topic != "" {
		f.at = 1
	}
	return f
}

func buildAddPartitions(d *dashboard, v []string) (model.Command, error) {
	if err := knownTopic(d, v[0]); err != nil {
		return nil, err
	}
	have := d.frame.Cluster().Topic(v[0]).PartitionCount()
	n, err := number("total partitions", v[1], have+1)
	if err != nil {
		return nil, err
	}
	return model.AddPartitions{Topic: v[0], Total: n}, nil
}

const deletionMeans = "This will delete the topic, all its records and its committed offsets."

// deletionWarnings say what a deletion does, and which brokers it will wait for.
func deletionWarnings(f *model.Frame, topic string) []string {
	warnings := []string{deletionMeans}
	if size, known := facts.SizesOf(f)[topic]; known {
		warnings = append(warnings, "It will erase "+size.String()+" across all replicas.")
	}
	v := f.Cluster()
	var down []int32
	for _, p := range v.Topic(topic).Partitions() {
		down = append(down, model.Without(p.Assignment.Replicas, v.LiveOrShuttingDown())...)
	}
	if len(down) == 0 {
		return warnings
	}
	slices.Sort(down)
	awaited := words.BrokersText(slices.Compact(down))
	return append(warnings, "The deletion can't finish without "+awaited+", but live brokers may delete their data immediately.")
}

// deleteTopic asks which topic. On a real cluster, its name is then typed below the plan.
func deleteTopic(d *dashboard) {
	topic := d.row().Topic
	switch {
	case d.frame.Mode == model.AdminMode && d.frame.Cluster().IsQueued(topic):
		d.applyOutcome(outcome{command: model.CancelDeletion{Topic: topic}})
	case topic != "" && !d.frame.Mode.Plans():
		d.applyOutcome(outcome{command: model.DeleteTopic{Topic: topic}})
	default:
		d.applyOutcome(outcome{open: &form{name: "Delete a topic", yes: enterDoes(d, toQuestion), about: []string{deletionMeans},
			fields: []formField{newField("topic", topic, "any part of the name").picking(offerTopics)},
			build: func(d *dashboard, v []string) (model.Command, error) {
				if v[0] == canvas.Clean(topic) {
					v[0] = topic
				}
				return model.DeleteTopic{Topic: v[0]}, knownTopic(d, v[0])
			}}})
	}
}

func newReassign(d *dashboard) dialog {
	s := d.row()
	name, target := "", ""
	f := &form{name: "Reassign a partition", yes: enterDoes(d, toQuestion), build: buildReassign,
		about: []string{"Leave brokers empty to cancel the reassignment."}}
	if words.HasPartition(s) {
		tp := model.TP(s.Topic, s.Partition)
		a := d.frame.Cluster().Assignment(tp)
		name, target = tp.String(), model.JoinIDs(a.Target())
		f.at = 1
		f.about = append(f.about, "The replicas are currently on "+words.AssignmentText(a)+".")
	}
	f.fields = []formField{newField("partition", name, "e.g. orders-0").picking(offerPartitions), newField("brokers", target, "e.g. 1,2,3, or empty").pickingBrokers()}
	return f
}

func buildReassign(d *dashboard, v []string) (model.Command, error) {
	tp, err := model.ParseTopicPartition(v[0])
	if err != nil {
		return nil, err
	}
	p := d.frame.Cluster().Partition(tp)
	if p == nil || p.Assignment == nil {
		return nil, notFound(d.frame, "partition", v[0])
	}
	if v[1] == "" {
		if !p.Reassigning && !p.Assignment.IsBeingReassigned() {
			return nil, missingField{1, errors.New("there is no reassignment to cancel; enter the brokers")}
		}
		return model.Reassign{TopicPartition: tp, Cancel: true}, nil
	}
	ids, err := brokerIDs(v[1])
	if err == nil {
		err = knownBrokers(d, ids)
	}
	if err != nil {
		return nil, err
	}
	return model.Reassign{TopicPartition: tp, Target: ids}, nil
}
