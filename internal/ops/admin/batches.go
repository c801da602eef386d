package admin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// batches holds a plan's elections and replica reorders, split into batches. Each step is replanned from the
// cluster's current state, so the plan's Writes and Request fields show only the start of the change.
type batches struct {
	list      [][]model.LeaderChange
	via       string // the brokers to send requests to; empty to write znodes instead
	pause     time.Duration
	release   model.Release
	simulated []model.LeaderChange // the changes that the preflight simulates
	remaining remainingFunc
}

// A remainingFunc is a function that checks for remaining work after the last batch. It rereads the cluster
// and returns the new view and a plan for any leader changes that are still needed.
type remainingFunc func(*draft) (*model.View, *model.LeaderPlan)

// A simulationStep is a set of writes or a request to apply to a simulated copy of the cluster.
type simulationStep struct {
	writes []model.Op
	ask    model.Request
}

// planBatches plans changes of leaders and orders. c must be the draft's last survey.
func (d *draft) planBatches(c leaders.Cluster, changes []model.LeaderChange, via string, g remainingFunc) {
	b := &batches{list: leaders.Batches(changes, d.planner.Pace.BatchSize), via: via, pause: d.planner.Pace.Pause, release: c.Release, simulated: d.changesToSimulate(changes), remaining: g}
	reorders, elects := leaders.Reorders(changes), leaders.Elects(changes)
	if len(b.simulated) < len(changes) {
		d.addNote("the test on a copy covered %d of the partitions, including all the unusual ones", len(b.simulated))
	}
	d.checkBatchRequests(changes, via)
	if via == "" && reorders {
		d.checkNoRequest(model.ReassignPartitionsPath, "reassignment")
	}
	if via == "" && elects {
		d.checkNoRequest(model.PreferredReplicaElectionPath, "election")
	}
	if d.refused() {
		return
	}
	for _, change := range changes {
		d.plan.effects.topics[change.Topic] = d.topicZnodes[change.Topic].Stat.Czxid
		d.plan.effects.partitions[change.TopicPartition] = effect{from: change.From, to: change.To, leader: new(change.Leader), losesRecords: change.Unclean}
	}
	d.warnOfBetterLogs(changes)
	d.planFirstBatch(c, b)
	d.plan.batches, d.plan.Topics = b, topicsOf(partitionsOf(b.simulated))
	d.plan.Follow = "replica order and leaders until the controller has finished"
	if reorders && elects {
		d.addNote("the elections will run once the controller has changed the order")
	}
	if len(b.list) > 1 {
		d.addNote("this is the first of %d batches of up to %s, %v apart. Before each one, kstate skips partitions that have changed and stops if the cluster's health has degraded",
			len(b.list), model.Plural(len(b.list[0]), "partition"), d.planner.Pace.Pause)
		d.warnOfUnaskedTargets(c.View, changes)
	}
}

// checkBatchRequests is checkRequest for elections and reorders.
func (d *draft) checkBatchRequests(changes []model.LeaderChange, via string) {
	switch i := slices.IndexFunc(changes, func(c model.LeaderChange) bool { return c.Election == model.OfflineUncleanStrategy }); {
	case i >= 0:
		d.checkRequest(via, "for an unclean election", fmt.Sprintf("set %s=true for the topic and move the controller. For the commands, see: kstate why %s",
			model.UncleanSetting, model.PartitionAsSubject(changes[i].TopicPartition).Arguments()))
	case leaders.Reorders(changes):
		d.checkRequest(via, "to reorder replicas", throughZooKeeper)
	default:
		d.checkRequest(via, "for this election", throughZooKeeper)
	}
}

// changesToSimulate chooses the changes for the copy, which takes as long for a reorder as a controller does. It leaves out
// only clean changes of topics at which no controller can fail.
func (d *draft) changesToSimulate(changes []model.LeaderChange) (tried []model.LeaderChange) {
	if !leaders.Reorders(changes) {
		return changes
	}
	suspect := setOf(whatif.SuspectTopics(d.surveyed))
	for i, c := range changes {
		if i < leaders.ReorderBatch || c.Unclean || suspect[c.Topic] {
			tried = append(tried, c)
		}
	}
	return tried
}

// planFirstBatch describes the requests of the first batch, or its first write.
func (d *draft) planFirstBatch(c leaders.Cluster, b *batches) {
	if list := leaders.NewRollout(d.plan.What, b.list).ToReorder(c); len(list) > 0 {
		d.requestReorder(c.View, list, b.via)
	}
	for _, s := range leaders.Elections {
		list := slices.DeleteFunc(slices.Clone(b.list[0]), func(c model.LeaderChange) bool { return c.Election != s })
		if len(list) > 0 && len(d.plan.Writes) == 0 {
			d.requestElection(s, partitionsOf(list), b.via)
		}
	}
}

// checkNoRequest checks that no such request is waiting: there can be only one.
func (d *draft) checkNoRequest(path, kind string) bool {
	z := d.get(path)
	if z.Missing {
		return d.check("no other "+kind+" is waiting", true, "%s does not exist", path)
	}
	return d.check("no other "+kind+" is waiting", false, "the controller has not finished the last %s yet (%s exists). Wait until it "+
		"has, or see what is blocking it: kstate why controller", kind, path)
}

// requestReorder makes the write fail if one of the topics has changed since the survey: with a list that is out
// of date, a reorder would be a move.
func (d *draft) requestReorder(v *model.View, list []model.PartitionReassignment, via string) {
	var tps []model.TopicPartition
	var lines []string
	for _, e := range list {
		tps, lines = append(tps, e.TopicPartition), append(lines, reassignmentLine(e.TopicPartition, v.Assignment(e.TopicPartition).Replicas, e.Replicas))
	}
	if via != "" {
		d.addRequest("AlterPartitionReassignments: reorder "+model.Plural(len(list), "partition"), via, lines, leaders.ReorderRequest(list))
		return
	}
	for _, topic := range topicsOf(tps) {
		d.requireUnchanged(d.topicZnodes[topic])
	}
	d.createParents(model.ReassignPartitionsPath)
	d.create(model.ReassignPartitionsPath, model.EncodeReassignPartitions(list))
}

func (d *draft) requestElection(s model.Strategy, list []model.TopicPartition, via string) {
	if via != "" {
		var lines []string
		for _, tp := range list {
			lines = append(lines, tp.String())
		}
		d.addRequest(fmt.Sprintf("ElectLeaders %s of %s", strings.ToUpper(s.String()), model.Plural(len(list), "partition")), via, lines, electionRequest(s, list))
		return
	}
	d.createParents(model.PreferredReplicaElectionPath)
	d.create(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(list))
}

func electionRequest(s model.Strategy, list []model.TopicPartition) *model.ElectLeaders {
	if s == model.OfflineUncleanStrategy {
		return &model.ElectLeaders{Type: model.UncleanElection, Partitions: list}
	}
	return &model.ElectLeaders{Type: model.PreferredElection, Partitions: list}
}

func partitionsOf(changes []model.LeaderChange) []model.TopicPartition {
	list := make([]model.TopicPartition, len(changes))
	for i := range changes {
		list[i] = changes[i].TopicPartition
	}
	return list
}

// simulationSteps are what a copy gets of a plan. There, all that is tried is one batch.
func (p *Plan) simulationSteps() (steps []simulationStep) {
	b := p.batches
	if b == nil {
		return []simulationStep{{opsOf(p), p.Ask}}
	}
	add := func(r model.Request, path string, data []byte) {
		if b.via != "" {
			steps = append(steps, simulationStep{ask: r})
		} else {
			steps = append(steps, simulationStep{writes: []model.Op{{Kind: model.OpCreate, Path: path, Data: data}}})
		}
	}
	var reorders []model.PartitionReassignment
	elections := map[model.Strategy][]model.TopicPartition{}
	for i := range b.simulated {
		c := &b.simulated[i]
		if c.Reorders() {
			reorders = append(reorders, model.PartitionReassignment{TopicPartition: c.TopicPartition, Replicas: c.To})
		}
		elections[c.Election] = append(elections[c.Election], c.TopicPartition)
	}
	if reorders != nil {
		add(leaders.ReorderRequest(reorders), model.ReassignPartitionsPath, model.EncodeReassignPartitions(reorders))
	}
	for _, s := range leaders.Elections {
		if list := elections[s]; list != nil {
			add(electionRequest(s, list), model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(list))
		}
	}
	return steps
}
