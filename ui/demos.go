package ui

import (
	"slices"

	"kstate/model"
)

// demo is an entry of the lab's first screen. The first three show the uses of kstate, and each leads to the next.
type demo int

const (
	deletionDemo demo = iota
	electionDemo
	productionDemo
	moreExercises
	demoCount
)

// productionScenario is the shipped one that productionDemo starts.
const productionScenario = "production"

// demoRun is a demo that has been started.
type demoRun struct {
	demo
	deleting string // the topic of deletionDemo, until it is gone
}

func (d *dashboard) inDemo(x demo) bool { return d.demo != nil && d.demo.demo == x }

// demoDeletes tells that the deletion of the first demo is under way.
func (d *dashboard) demoDeletes() bool { return d.demo != nil && d.demo.deleting != "" }

// offersElection tells that the first demo has ended, and enter starts the second.
func (d *dashboard) offersElection() bool {
	return d.inDemo(deletionDemo) && !d.demoDeletes() && d.frame.Past == nil && d.view == &d.graphs && !d.graphs.hasSelection()
}

func (d *dashboard) startDemo(x demo) {
	if x == moreExercises {
		open(newPicker)(d)
		return
	}
	d.demo = &demoRun{demo: x}
	d.home.demo = x + 1
	d.show(&d.home)
	d.following.Follow(d.frame, "", false)
	switch x {
	case deletionDemo:
		d.showDeletion()
	case electionDemo:
		d.showElection()
	default:
		d.do(model.Continue{})
		d.do(model.ResetLab{Scenario: productionScenario})
	}
}

// followDemo lets the controller run again once the deletion is over. A demo ends when the operator turns away.
func (d *dashboard) followDemo() {
	switch f := d.frame; {
	case d.inDemo(electionDemo) && len(d.dialogs) == 0:
		d.demo = nil
	case !d.inDemo(deletionDemo) || f.Past != nil:
	case !d.demoDeletes() && !d.showsSteps():
		d.demo = nil
	case d.demoDeletes() && !f.Cluster().KnowsTopic(d.demo.deleting):
		d.demo.deleting = ""
		d.do(model.Continue{})
	}
}

// demoHint says which key takes the demo on; nil if there is none, or a dialog says it.
func (d *dashboard) demoHint() line {
	press := func(key, does string) line {
		return line{{heading, "Demo " + itoa(int(d.demo.demo)+1) + " of 3: "}, {strong, "press "}, {keyName, key}, {strong, " " + does}}
	}
	switch f := d.frame; {
	case d.offersElection():
		return press("enter", "for the next demo: elect the preferred leaders")
	case d.demoDeletes() && !d.showsSteps():
		return press("4", "to return to the deletion")
	case d.demoDeletes() || d.inDemo(deletionDemo) && f.Past != nil && d.showsSteps():
		return press("→", "for the controller's next step, until the topic is gone")
	case !d.inDemo(productionDemo) || f.Scenario == nil || f.Scenario.Name != productionScenario || !f.Scenario.Ready:
		return nil
	case f.Scenario.Reached:
		return line{{heading, "That was the last demo. "}, {plain, "Your own cluster: "}, {strong, ownCluster}}
	}
	return press("2", "for the worst topics, w for the cause, f for the fix")
}

// showDeletion pauses the controller, and deletes the topic with the most replicas.
func (d *dashboard) showDeletion() {
	var largest *model.Topic
	for t := range d.frame.Cluster().Topics() {
		if n := replicaCount(t); n <= mostDots && (largest == nil || n > replicaCount(largest)) {
			largest = t
		}
	}
	if largest == nil {
		d.say(model.Info, "there is no small topic to delete; C creates one, and X resets the lab")
		return
	}
	d.demo.deleting = largest.Name
	d.do(model.Pause{})
	d.do(model.DeleteTopic{Topic: largest.Name})
}

// electionTopic gives each broker some partitions to lead, whatever was deleted before.
const electionTopic = "payments"

// showElection restarts a broker first, so that there is something to elect.
func (d *dashboard) showElection() {
	f := d.frame
	d.do(model.Continue{})
	live := f.Cluster().Brokers()
	if len(live) < 2 {
		open(newElection)(d)
		return
	}
	if !f.Cluster().KnowsTopic(electionTopic) {
		d.do(model.CreateTopic{Topic: electionTopic, Partitions: 6 * len(live), ReplicationFactor: min(usualFactor, len(live))})
	}
	says := question{name: "Restarting broker " + itoa(live[0].ID),
		lines: []string{"It hands its leaders to the other brokers.", "When it is back, an election can return them."}}
	d.settle(outcome{open: &restarting{question: says, before: live[0]}})
}

// restarting restarts a broker once electionTopic is online. When the broker is back and in sync, it gives way to
// the election.
type restarting struct {
	question
	before model.Broker
	begun  bool
}

func (r *restarting) follow(d *dashboard) {
	f, id := d.frame, r.before.ID
	if t := f.Cluster().Topic(electionTopic); !r.begun && t != nil && t.PartitionCounts[model.OnlinePartition] > 0 {
		r.begun = true
		d.do(model.RestartBroker{Broker: id})
	}
	if b := brokerOf(f, id); b == nil || b.State != model.BrokerLive || b.Epoch == r.before.Epoch {
		return
	}
	for _, p := range allPartitions(f, nil) {
		if slices.Contains(p.Assignment.Replicas, id) && !slices.Contains(p.ISR(), id) {
			return
		}
	}
	if f.Attention != nil && f.Attention.UnderReplicated == 0 { // the election begins on what the findings call for
		e := electionOf(d, undecided, model.Scope{})
		e.message = span{heading, "Demo 2 of 3: broker " + itoa(id) + " has restarted; press y to give it its leaders back"}
		d.settle(outcome{close: 1, open: e})
	}
}
