package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// These methods read the znodes that a plan depends on. They return no errors. Instead, the first
// failure is stored in draft.err, and later reads are skipped.

// A ReadError reports that a znode needed for a plan couldn't be read.
type ReadError struct {
	Path string
	Code model.Code
}

func (e *ReadError) Error() string {
	return fmt.Sprintf("cannot read %s (%s), which is needed to plan the change", e.Path, e.Code)
}

// get reads one znode. The result is Missing if the znode doesn't exist or a read has failed.
func (d *draft) get(path string) model.Znode { return d.getAll(path)[0] }

// getAll is like get, but reads several znodes in one call.
func (d *draft) getAll(paths ...string) []model.Znode {
	ops := make([]model.Op, len(paths))
	for i, path := range paths {
		ops[i] = model.Op{Kind: model.OpGet, Path: path}
	}
	results := d.readOps(ops...)

	znodes := make([]model.Znode, len(paths))
	for i, path := range paths {
		missing := results[i].Code == model.CodeNoNode || d.err != nil
		znodes[i] = model.Znode{Path: path, Data: results[i].Data, Stat: results[i].Stat, Missing: missing}
	}
	return znodes
}

// children returns the sorted names of a znode's children.
func (d *draft) children(path string) []string {
	result := d.readOps(model.Op{Kind: model.OpChildren, Path: path})[0]
	names := slices.Clone(result.Children)
	slices.Sort(names)
	return names
}

// readOps performs reads and returns one result for each, even after a failure. A missing znode is
// not a failure.
func (d *draft) readOps(ops ...model.Op) []model.OpResult {
	if d.err != nil || len(ops) == 0 {
		return make([]model.OpResult, len(ops))
	}

	result := d.doWithProgress(&model.Call{Purpose: "plan", Ops: ops})
	if len(result.Ops) != len(ops) {
		d.err = &ReadError{Path: ops[0].Path, Code: result.Code}
		return make([]model.OpResult, len(ops))
	}
	for i := range result.Ops {
		if code := result.Ops[i].Code; code != model.CodeOK && code != model.CodeNoNode {
			d.err = &ReadError{Path: ops[i].Path, Code: code}
			break
		}
	}
	return result.Ops
}

// doWithProgress passes a call to the Source and updates the progress display. It leaves d.err alone.
func (d *draft) doWithProgress(c *model.Call) model.Result {
	if conn, isLive := d.planner.Source.(*zkwatch.Conn); isLive && d.reading != nil {
		return conn.DoCounting(c, d.reading.Add)
	}
	return d.planner.Source.Do(c)
}

// brokers returns the live brokers, sorted by ID. It omits kstate's own controller, which may be
// registered but is not a broker. A broker whose registration is invalid has no rack.
func (d *draft) brokers() []model.Broker {
	if d.cachedBrokers != nil {
		return d.cachedBrokers
	}

	controllerZnode := d.get(znode.ControllerPath)
	// checkController reports an error.
	controller, _ := znode.DecodeControllerRegistration(controllerZnode.Path, controllerZnode.Data)

	var paths []string
	var brokers []model.Broker
	for _, name := range d.children(znode.BrokerIDsPath) {
		id, isValid := znode.ParseID(name)
		isKstate := controller.Brokerless && id == controller.Broker
		if isValid && !isKstate {
			paths = append(paths, znode.BrokerIDPath(id))
			brokers = append(brokers, model.Broker{ID: id})
		}
	}
	for i, z := range d.getAll(paths...) {
		if registration, err := znode.DecodeBroker(z.Path, z.Data); err == nil && !z.Missing {
			brokers[i].Rack = registration.Rack
		}
	}

	slices.SortFunc(brokers, func(a, b model.Broker) int { return cmp.Compare(a.ID, b.ID) })
	d.cachedBrokers = brokers
	return brokers
}

// readExistingTopic reads and decodes a topic's znode. It refuses the plan and reports false if the
// znode is missing or invalid. It records the czxid, so that the recheck notices a recreated topic.
func (d *draft) readExistingTopic(topic string) (z model.Znode, assignment znode.TopicAssignment, ok bool) {
	what := "topic " + topic + " exists"
	z = d.get(znode.TopicPath(topic))
	if z.Missing {
		d.refuse(what, "there is no topic %s%s", topic, d.suggestTopics(topic))
		return z, assignment, false
	}
	d.plan.effects.topics[topic] = z.Stat.Czxid

	assignment, present, err := znode.DecodeTopic(z.Path, z.Data)
	if err != nil {
		d.refuse(what, "%v", err)
		return z, assignment, false
	}
	if !present {
		d.refuse(what, "the controller sees no partitions of %s, because %s is not JSON", topic, z.Path)
		return z, assignment, false
	}
	d.pass(what, "%s, %s at version %d", text.Plural(len(assignment.Partitions), "partition"), z.Path, z.Stat.Version)
	return z, assignment, true
}

// suggestTopics returns a clause such as "; did you mean orders?", or "" if no topic has a similar name.
func (d *draft) suggestTopics(topic string) string {
	const (
		prefixLength   = 3
		maxSuggestions = 5
	)
	var similar []string
	for _, name := range d.children(znode.TopicsPath) {
		samePrefix := len(topic) >= prefixLength && strings.HasPrefix(name, topic[:prefixLength])
		if samePrefix || strings.EqualFold(name, topic) || model.TopicNamesCollide(name, topic) {
			similar = append(similar, name)
		}
	}
	if len(similar) == 0 {
		return ""
	}
	return "; did you mean " + strings.Join(similar[:min(len(similar), maxSuggestions)], ", ") + "?"
}

// checkNotBeingDeleted checks that a topic has no deletion marker, and reports whether the check passed.
func (d *draft) checkNotBeingDeleted(topic string) bool {
	const what = "the topic is not being deleted"
	marker := d.get(znode.DeleteTopicPath(topic))
	if !marker.Missing {
		subject := model.Subject{Kind: model.TopicSubject, Topic: topic}
		d.refuse(what, "topic %s is being deleted. Wait until it is gone, or see what is blocking it: kstate why %s",
			topic, finding.WhyArguments(subject))
		return false
	}
	d.pass(what, "%s does not exist", marker.Path)
	return d.err == nil
}

// releases returns the range of Kafka releases that the brokers may run. Unless the brokers were
// queried, it infers the range from the formats of some znodes.
func (d *draft) releases() model.ReleaseRange {
	if d.planner.queried != nil {
		return d.planner.queried.Releases()
	}

	paths := []string{znode.ControllerPath, znode.FeaturePath}
	for _, id := range model.BrokerIDs(d.brokers()) {
		paths = append(paths, znode.BrokerIDPath(id))
	}
	paths = append(paths, d.sampleTopicPaths()...)

	// A znode that can't be read only leaves the range wider, so it must not fail the plan.
	znodes, _ := model.ReadZnodes(d.planner.Source.Do, "plan", paths...)
	dataByPath := map[string][]byte{}
	for _, z := range znodes {
		if !z.Missing {
			dataByPath[z.Path] = z.Data
		}
	}
	return state.Infer(maps.All(dataByPath)).With(d.planner.Settings.Broker).Releases()
}
