package admin

import (
	"cmp"
	"context"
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

// This file reads the znodes that a plan depends on. Its methods return no errors. Instead, the first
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
	if len(result.Ops) != len(ops) { // the call has failed as a whole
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

// doWithProgress passes a call to the Source, and doesn't record a failure in d.err. If the Source
// is a connection to ZooKeeper, it also updates the progress display.
func (d *draft) doWithProgress(c *model.Call) model.Result {
	if conn, ok := d.planner.Znodes.(*zkwatch.Conn); ok && d.readProgress != nil {
		return conn.DoCounting(c, d.readProgress.Add)
	}
	return d.planner.Znodes.Do(c)
}

// brokers returns the live brokers, sorted by ID. A broker whose registration is invalid has no rack.
func (d *draft) brokers() []model.Broker {
	if d.cachedBrokers != nil {
		return d.cachedBrokers
	}

	ids := d.readRegisteredBrokerIDs()
	var paths []string
	for _, id := range ids {
		paths = append(paths, znode.BrokerIDPath(id))
	}

	var brokers []model.Broker
	for i, z := range d.getAll(paths...) {
		broker := model.Broker{ID: ids[i]}
		if registration, err := znode.DecodeBroker(z.Path, z.Data); err == nil && !z.Missing {
			broker.Rack = registration.Rack
		}
		brokers = append(brokers, broker)
	}

	slices.SortFunc(brokers, func(a, b model.Broker) int { return cmp.Compare(a.ID, b.ID) })
	d.cachedBrokers = brokers
	return brokers
}

// readRegisteredBrokerIDs returns the valid IDs in /brokers/ids. It omits kstate's own controller, which may be
// registered there but is not a broker.
func (d *draft) readRegisteredBrokerIDs() []int32 {
	// Ignore an invalid /controller here, because checkController refuses the plan for it.
	z := d.get(znode.ControllerPath)
	controller, _ := znode.DecodeControllerRegistration(z.Path, z.Data)

	var ids []int32
	for _, name := range d.children(znode.BrokerIDsPath) {
		id, isValid := znode.ParseID(name)
		isOwnController := controller.Brokerless && id == controller.Broker
		if isValid && !isOwnController {
			ids = append(ids, id)
		}
	}
	return ids
}

// readExistingTopic reads and decodes a topic's znode. It refuses the plan and reports false if the
// znode is missing or invalid.
func (d *draft) readExistingTopic(topic string) (model.Znode, znode.TopicAssignment, bool) {
	checkName := "topic " + topic + " exists"
	z := d.get(znode.TopicPath(topic))
	if z.Missing {
		if similar := d.topicsNamedLike(topic); len(similar) > 0 {
			d.refuse(checkName, "there is no topic %s; did you mean %s?", topic, strings.Join(similar, ", "))
		} else {
			d.refuse(checkName, "there is no topic %s", topic)
		}
		return z, znode.TopicAssignment{}, false
	}

	// The czxid will show if the topic is recreated between the plan's confirmation and its write.
	d.plan.effects.topics[topic] = z.Stat.Czxid

	assignment, isJSON, err := znode.DecodeTopic(z.Path, z.Data)
	if err != nil {
		d.refuse(checkName, "%v", err)
		return z, assignment, false
	}
	if !isJSON {
		d.refuse(checkName, "the controller sees no partitions of %s, because %s is not JSON", topic, z.Path)
		return z, assignment, false
	}

	partitionCount := text.Plural(len(assignment.Partitions), "partition")
	d.pass(checkName, "%s, %s at version %d", partitionCount, z.Path, z.Stat.Version)
	return z, assignment, true
}

// topicsNamedLike returns a few existing topics that the operator may have meant by a mistyped name.
func (d *draft) topicsNamedLike(topic string) []string {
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
	return similar[:min(len(similar), maxSuggestions)]
}

// checkNotBeingDeleted checks that a topic has no znode in /admin/delete_topics, and reports whether
// the check passed.
func (d *draft) checkNotBeingDeleted(topic string) bool {
	const checkName = "the topic is not being deleted"
	marker := d.get(znode.DeleteTopicPath(topic))
	if !marker.Missing {
		subject := model.Subject{Kind: model.TopicSubject, Topic: topic}
		d.refuse(checkName,
			"topic %s is being deleted. Wait until it is gone, or see what is blocking it: kstate why %s",
			topic, finding.WhyArguments(subject))
		return false
	}
	d.pass(checkName, "%s does not exist", marker.Path)
	return d.err == nil
}

// releases returns the range of Kafka releases that the brokers may run. Unless the brokers were
// queried, it infers the range from the formats of some znodes.
func (d *draft) releases() model.ReleaseRange {
	if d.planner.queriedCluster != nil {
		return d.planner.queriedCluster.Releases()
	}

	paths := []string{znode.ControllerPath, znode.FeaturePath}
	for _, id := range model.BrokerIDs(d.brokers()) {
		paths = append(paths, znode.BrokerIDPath(id))
	}
	paths = append(paths, d.sampleTopicPaths()...)

	// A znode that can't be read only leaves the range wider, so it must not fail the plan.
	znodes, _ := model.ReadZnodes(d.planner.Znodes.Do, "plan", paths...)
	dataByPath := map[string][]byte{}
	for _, z := range znodes {
		if !z.Missing {
			dataByPath[z.Path] = z.Data
		}
	}

	inferred := state.Infer(maps.All(dataByPath))
	return inferred.With(d.planner.Settings.Broker).Releases()
}

// readACL reads the ACL of a znode. Like the draft's other reads, it stores a failure in d.err.
func (d *draft) readACL(path string) []zkwatch.Grant {
	if d.err != nil {
		return nil
	}
	if grants, isCached := d.cachedGrants[path]; isCached {
		return grants
	}

	grants, err := d.planner.Znodes.Grants(context.Background(), path)
	if err != nil {
		d.err = &ReadError{Path: path, Code: model.CodeConnectionLoss}
	}
	if d.cachedGrants == nil {
		d.cachedGrants = map[string][]zkwatch.Grant{}
	}
	d.cachedGrants[path] = grants
	return grants
}
