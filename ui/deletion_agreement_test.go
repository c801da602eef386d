package ui

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Whatever interrupts a topic's deletion, all views of the controller's dashboard and of an observer's
// must agree on its progress and on what blocks it. This test makes random changes to a deletionRig
// (deletion_rig_test.go), and runs the oracles in deletion_oracles_test.go after each.
func TestAllViewsAgreeOnDeletion(t *testing.T) {
	const changesPerSeed = 12

	// An observer can't see that a broker doesn't respond, so it may miss blockers, but not too often.
	const minComparisons, minEqualPercent = 20, 60
	var compared, equal atomic.Int64
	t.Cleanup(func() {
		t.Logf("the observer named the controller's blockers in %d of %d comparisons", equal.Load(), compared.Load())
		if compared.Load() >= minComparisons && equal.Load()*100 < compared.Load()*minEqualPercent {
			t.Errorf("the observer named the blockers too seldom, want at least %d%%", minEqualPercent)
		}
	})

	for seed := range rounds.Tiered(20, 30, 200) {
		t.Run(itoa(seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := newDeletionChecker(t, seed)
				var changes []string
				for len(changes) < changesPerSeed && c.violations == nil {
					change := c.makeRandomChange()
					if change == "" {
						continue
					}
					changes = append(changes, change)
					c.advance(observerSettleTime)
					c.checkAllViews()
				}

				compared.Add(c.blockersCompared)
				equal.Add(c.blockersEqual)
				if c.violations != nil {
					t.Errorf("after %s:\n%s\n%s",
						strings.Join(changes, "; "), strings.Join(c.violations, "\n"), labtest.Tail(c.observer.frame, 40))
				}
			})
		})
	}
}

// A deletionChecker is a deletionRig with oracles, which collect violations instead of failing the test.
type deletionChecker struct {
	*deletionRig
	random     *rand.Rand
	violations []string

	// How often the blockers on the two dashboards were compared, and found equal.
	blockersCompared int64
	blockersEqual    int64

	// What an observer can't have seen since the last failover; see docs/fidelity.md.
	unanswered     map[model.Replica]bool // replicas whose brokers did not respond to StopReplica
	missedResponse bool                   // there has been such a replica
	missedWrite    bool                   // a write was rejected, so the controller gave up its event
}

// newDeletionChecker starts a rig. The seed matters only for random changes.
func newDeletionChecker(t *testing.T, seed int) *deletionChecker {
	return &deletionChecker{
		deletionRig: newDeletionRig(t),
		random:      rand.New(rand.NewPCG(uint64(seed), 114)),
		unanswered:  map[model.Replica]bool{},
	}
}

func (c *deletionChecker) violationf(format string, args ...any) {
	c.violations = append(c.violations, fmt.Sprintf(format, args...))
}

// makeRandomChange changes the controller, a topic or a broker. It returns a description of the
// change, or "" if it has made none.
func (c *deletionChecker) makeRandomChange() (description string) {
	topic := pickOne(c.random, []string{"orders", "orders", "clicks"})
	broker := 1 + c.random.Int32N(rigControllerID-1) // not the controller
	request := model.DeleteTopicPath(topic)

	switch roll := c.random.IntN(16); {
	case roll == 0 && c.exists(request):
		c.failOver(server.Delete(request, server.AnyVersion))
		return "cancel " + topic
	case roll == 1:
		c.failOver()
		return "move the controller"
	case roll < 10:
		c.withLock(func() { description = c.changeTopic(topic) })
	default:
		c.withLock(func() { description = c.changeBroker(broker) })
	}
	return description
}

// changeTopic usually deletes a topic, or creates it again. Its result is that of makeRandomChange.
func (c *deletionChecker) changeTopic(topic string) string {
	request := model.DeleteTopicPath(topic)
	switch roll := c.random.IntN(8); {
	case c.exists(request) && roll == 0:
		c.cluster.write(server.Delete(request, server.AnyVersion))
		return "remove the request for " + topic
	case c.exists(request):
		return ""
	case !c.exists(model.TopicPath(topic)):
		c.cluster.createTopic(topic, rigTopics[topic]...)
		return "create " + topic
	case roll < 2 && !c.exists(model.ReassignPartitionsPath):
		c.startStuckReassignment(topic)
		return "reassign " + topic
	case roll == 2:
		kind := pickOne(c.random, []model.OpKind{model.OpSet, model.OpDelete})
		c.rejectNextWrite(kind, topic)
		c.cluster.deleteTopic(topic)
		return fmt.Sprintf("delete %s, and reject a %s", topic, kind)
	default:
		c.cluster.deleteTopic(topic)
		return "delete " + topic
	}
}

// startStuckReassignment starts to reassign partition 0 of topic. Its new replica never catches up.
func (c *deletionChecker) startStuckReassignment(topic string) {
	reassignments := []model.PartitionReassignment{{TopicPartition: model.TP(topic, 0), Replicas: []int32{1, 2, 4}}}
	c.cluster.write(server.Create(model.ReassignPartitionsPath, model.EncodeReassignPartitions(reassignments), 0))
}

// rejectNextWrite makes ZooKeeper reject the controller's next write of the given kind to a znode of topic.
func (c *deletionChecker) rejectNextWrite(kind model.OpKind, topic string) {
	c.rejectNext = func(op *model.Op) bool {
		matches := op.Kind == kind && model.ParsePath(op.Path).Topic == topic
		if matches {
			c.missedWrite = true
		}
		return matches
	}
}

// changeBroker starts a broker that is down, and usually kills one that is up. Otherwise it makes the
// broker silent, or lets a silent one respond. It returns a description of the change.
func (c *deletionChecker) changeBroker(id int32) string {
	pending, wasSilent := c.silent[id]
	delete(c.silent, id)

	switch {
	case !c.exists(model.BrokerIDPath(id)):
		c.cluster.startBroker(id)
		return "start " + itoa(id)
	case c.random.IntN(4) > 0:
		c.cluster.killBroker(id)
		return "kill " + itoa(id)
	case !wasSilent:
		c.silent[id] = &backlog{}
		return "silence " + itoa(id)
	default:
		for _, request := range pending.requests {
			response, _ := world.Obey(id, request)
			c.cluster.Push(&model.Responded{Broker: id, Request: request, Response: response})
		}
		return "wake " + itoa(id)
	}
}

// failOver deletes /controller, in one transaction with ops. Half of the time it then steps through
// the failover, and checks the deletion queue at each stop.
func (c *deletionChecker) failOver(ops ...server.Op) {
	// An observer gives up on a controller that stands still, so the steps must follow each other quickly.
	const stepInterval = 40 * time.Millisecond

	oldEpoch := c.lab.frame.Controller.Epoch
	isStepped := c.random.IntN(2) == 0
	if isStepped {
		c.session.Do(model.Pause{})
		c.advance(time.Second)
	}

	c.withLock(func() {
		clear(c.unanswered)
		c.missedResponse = false
		c.missedWrite = false
		ops = append(ops, server.Delete(model.ControllerPath, server.AnyVersion))
		c.cluster.Store.Multi(c.cluster.brokerSession, ops)
	})
	c.advance(stepInterval)
	if !isStepped {
		return
	}

	for c.lab.frame.At != nil {
		for topic := range rigTopics {
			c.checkQueueDuringFailover(topic, oldEpoch)
		}
		c.session.Do(model.StepBy{Grain: model.EffectGrain, Position: c.lab.frame.Position})
		c.advance(stepInterval)
	}
	c.session.Do(model.Continue{})
}
