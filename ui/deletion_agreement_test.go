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

// Whatever interrupts a deletion, all views of a lab and of its observer tell the same story about it.
func TestEveryViewAgreesOnADeletion(t *testing.T) {
	var compared, equal atomic.Int64 // lists of blockers
	t.Cleanup(func() {
		t.Logf("the observer has named the controller's blockers in %d of %d comparisons", equal.Load(), compared.Load())
		if compared.Load() >= 20 && equal.Load()*100 < compared.Load()*minExactPercent {
			t.Errorf("that is less than %d%%", minExactPercent)
		}
	})
	for seed := range rounds.Tiered(20, 30, 200) {
		t.Run(itoa(seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				p := newDeletionChecker(t, seed)
				for len(p.log) < 12 && p.violations == nil {
					p.playOne()
				}
				compared.Add(p.blockersCompared)
				equal.Add(p.blockersEqual)
				if p.violations != nil {
					t.Errorf("after %s:\n%s\n%s", strings.Join(p.log, "; "), strings.Join(p.violations, "\n"), labtest.Tail(p.observer.frame, 40))
				}
			})
		})
	}
}

// minExactPercent is how often an observer must name all blockers. It cannot see a broker that does not respond.
const minExactPercent = 60

type deletionChecker struct {
	*deletionRig
	random     *rand.Rand
	log        []string
	violations []string

	blockersCompared, blockersEqual int64

	// What an observer cannot have seen in this controller's term; see docs/fidelity.md.
	unanswered     map[model.Replica]bool // their brokers did not respond to StopReplica
	missedResponse bool                   // there has been such a replica
	missedWrite    bool                   // one was rejected, so its event was given up
}

func newDeletionChecker(t *testing.T, seed int) *deletionChecker {
	return &deletionChecker{deletionRig: newDeletionRig(t), random: rand.New(rand.NewPCG(uint64(seed), 114)), unanswered: map[model.Replica]bool{}}
}

func (p *deletionChecker) violationf(format string, args ...any) {
	p.violations = append(p.violations, fmt.Sprintf(format, args...))
}

func (p *deletionChecker) playOne() {
	topic := []string{"orders", "orders", "clicks"}[p.random.IntN(3)]
	broker := 1 + p.random.Int32N(rigControllerID-1)
	var what string
	switch n := p.random.IntN(16); {
	case n == 0 && p.exists(model.DeleteTopicPath(topic)):
		what = "cancel " + topic
		p.failOver(server.Delete(model.DeleteTopicPath(topic), server.AnyVersion))
	case n == 1:
		what = "move the controller"
		p.failOver()
	case n < 10:
		p.withLock(func() { what = p.changeTopic(topic) })
	default:
		p.withLock(func() { what = p.changeBroker(broker) })
	}
	if what == "" {
		return
	}
	p.log = append(p.log, what)
	p.advance(observerSettleTime)
	p.checkAllViews()
}

func (p *deletionChecker) changeTopic(topic string) (what string) {
	marker := model.DeleteTopicPath(topic)
	switch n := p.random.IntN(8); {
	case p.exists(marker) && n == 0:
		p.cluster.write(server.Delete(marker, server.AnyVersion))
		return "remove the request for " + topic
	case p.exists(marker):
	case !p.exists(model.TopicPath(topic)):
		p.cluster.createTopic(topic, rigTopics[topic]...)
		return "create " + topic
	case n < 2 && !p.exists(model.ReassignPartitionsPath):
		p.startStuckReassignment(topic)
		return "reassign " + topic
	case n == 2:
		kind := []model.OpKind{model.OpSet, model.OpDelete}[p.random.IntN(2)]
		p.rejectNextWrite(kind, topic)
		p.cluster.deleteTopic(topic)
		return fmt.Sprintf("delete %s, and reject a %s", topic, kind)
	default:
		p.cluster.deleteTopic(topic)
		return "delete " + topic
	}
	return ""
}

// startStuckReassignment starts a move whose new replica never catches up.
func (p *deletionChecker) startStuckReassignment(topic string) {
	move := model.PartitionReassignment{TopicPartition: model.TP(topic, 0), Replicas: []int32{1, 2, 4}}
	p.cluster.write(server.Create(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{move}), 0))
}

func (p *deletionChecker) rejectNextWrite(kind model.OpKind, topic string) {
	p.rejectNext = func(op *model.Op) bool {
		matches := op.Kind == kind && model.ParsePath(op.Path).Topic == topic
		p.missedWrite = p.missedWrite || matches
		return matches
	}
}

func (p *deletionChecker) changeBroker(id int32) (what string) {
	waiting := p.silent[id]
	delete(p.silent, id)
	switch {
	case !p.exists(model.BrokerIDPath(id)):
		p.cluster.startBroker(id)
		return "start " + itoa(id)
	case p.random.IntN(4) > 0:
		p.cluster.killBroker(id)
		return "kill " + itoa(id)
	case waiting == nil:
		p.silent[id] = &backlog{}
		return "silence " + itoa(id)
	}
	for _, request := range waiting.requests {
		response, _ := world.Obey(id, request)
		p.cluster.Push(&model.Responded{Broker: id, Request: request, Response: response})
	}
	return "wake " + itoa(id)
}

// failOver moves the controller in one transaction with other writes. Half of the failovers are stepped.
func (p *deletionChecker) failOver(ops ...server.Op) {
	oldEpoch := p.lab.frame.Controller.Epoch
	isStepped := p.random.IntN(2) == 0
	if isStepped {
		p.session.Do(model.Pause{})
		p.advance(time.Second)
	}
	p.withLock(func() {
		clear(p.unanswered)
		p.missedResponse = false
		p.missedWrite = false
		p.cluster.Store.Multi(p.cluster.brokerSession, append(ops, server.Delete(model.ControllerPath, server.AnyVersion)))
	})
	// The steps follow each other quickly, because an observer gives up on a controller that stands still.
	for p.advance(40 * time.Millisecond); isStepped && p.lab.frame.At != nil; p.advance(40 * time.Millisecond) {
		for topic := range rigTopics {
			p.checkQueueDuringFailover(topic, oldEpoch)
		}
		p.session.Do(model.StepBy{Grain: model.EffectGrain, Position: p.lab.frame.Position})
	}
	if isStepped {
		p.session.Do(model.Continue{})
	}
}
