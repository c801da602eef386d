package ui

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/statetree"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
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
			p.checkStop(topic, oldEpoch)
		}
		p.session.Do(model.StepBy{Grain: model.EffectGrain, Position: p.lab.frame.Position})
	}
	if isStepped {
		p.session.Do(model.Continue{})
	}
}

// checkStop checks that the queue ticks off only what the new controller has done.
func (p *deletionChecker) checkStop(topic string, oldEpoch int32) {
	f := p.lab.frame
	x, ok := p.lab.following.Deletion(f, topic)
	if !ok || !f.View.IsQueued(topic) {
		return
	}
	t := f.View.Topic(topic)
	partitionsAreGone := t.PartitionCounts[model.NonExistentPartition] == t.PartitionCount()
	undeleted := t.ReplicaCounts
	undeleted[model.ReplicaDeletionSuccessful] = 0
	if (x.Stage == story.DeletesReplicas || x.Stage == story.RemovesZnodes) && !partitionsAreGone {
		p.violationf("before %v, the partitions of %s are ticked off", f.At, topic)
	}
	if deleted, _ := x.Progress(); deleted == 0 && !x.Uncounted && f.Controller.Epoch > oldEpoch {
		p.violationf("before %v, no replica of %s is said to be deleted", f.At, topic)
	}
	if x.Stage == story.RemovesZnodes && undeleted != [8]int{} {
		p.violationf("before %v, the replicas of %s are ticked off", f.At, topic)
	}
}

func (p *deletionChecker) checkAllViews() {
	maps.DeleteFunc(p.unanswered, func(r model.Replica, _ bool) bool { return !p.lab.frame.View.IsQueued(r.Topic) })
	for topic := range rigTopics {
		for _, r := range assignedReplicas(p.lab.frame.View, topic) {
			if p.lab.frame.View.ReplicaState(r) == model.ReplicaDeletionStarted {
				p.unanswered[r] = true
				p.missedResponse = true
			}
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(rigTopics)) {
		p.askWhy(words.TopicSubject(topic))
		own := p.readDeletion(p.lab, topic)
		p.compareDashboards(topic, own, p.readDeletion(p.observer, topic))
		if p.lab.frame.View.IsQueued(topic) && own.waits == nil {
			p.violationf("%s stands still, but the lab names no blocker", topic)
		}
	}
	p.askWhy(model.Subject{})
}

func (p *deletionChecker) askWhy(s model.Subject) {
	p.lab.onCommand(model.Explain{Subject: s})
	p.observer.onCommand(model.Explain{Subject: s})
	p.advance(100 * time.Millisecond)
}

// shownDeletion is what one dashboard says about a topic. It is zero unless the topic is being deleted.
type shownDeletion struct {
	isQueued, isKnown, isDoubted, isStarted, isIneligible bool
	partitions                                            string
	waits                                                 *model.Blockers
}

func (p *deletionChecker) compareDashboards(topic string, own, seen shownDeletion) {
	if own.isQueued && seen.isKnown { // otherwise the observer has only the znodes, like audit
		p.compareBlockers(topic, own.waits, seen.waits)
	}
	own.waits, seen.waits = nil, nil
	mayBeUnknown := p.missedWrite || p.missedResponse
	isUnanswered := slices.ContainsFunc(assignedReplicas(p.lab.frame.View, topic), func(r model.Replica) bool { return p.unanswered[r] })
	switch {
	case mayBeUnknown && !seen.isKnown && (seen.isQueued == own.isQueued || !p.exists(model.DeleteTopicPath(topic))):
		return
	case mayBeUnknown && seen.isDoubted: // a last write that fails looks like a missing response
		own.isDoubted = true
		own.isIneligible = false
	case own.isQueued && seen.isKnown:
		p.compareReplicas(topic, isUnanswered)
	}
	if isUnanswered { // an observer cannot name the silent broker, and assumes a retry that waits for its response
		own.isIneligible = seen.isIneligible
	}
	if own != seen {
		p.violationf("the lab and the observer differ on %s:\n  %+v\n  %+v", topic, own, seen)
	}
}

// compareBlockers lets an observer name fewer blockers than the controller has, but no others unless it says "probably".
func (p *deletionChecker) compareBlockers(topic string, own, seen *model.Blockers) {
	own, seen = cmp.Or(own, &model.Blockers{}), cmp.Or(seen, &model.Blockers{})
	isAmongThem := len(model.Without(seen.Brokers, own.Brokers)) == 0 && (seen.Other == "" || seen.Other == own.Other)
	isGuess := seen.Doubted || strings.Contains(seen.Other, "probably")
	p.blockersCompared++
	switch {
	case slices.Equal(seen.Brokers, own.Brokers) && seen.Other == own.Other:
		p.blockersEqual++
	case (p.missedResponse || p.missedWrite) && (isAmongThem || isGuess):
	default:
		p.violationf("%s is waiting for %+v, but the observer names %+v", topic, *own, *seen)
	}
}

func (p *deletionChecker) compareReplicas(topic string, isUnanswered bool) {
	own := p.lab.frame.View
	awaitsRetry := func(s model.ReplicaState) bool {
		return s == model.OfflineReplica || s == model.ReplicaDeletionIneligible
	}
	for _, r := range assignedReplicas(own, topic) {
		switch is, shown := own.ReplicaState(r), p.observer.frame.View.ReplicaState(r); {
		case is == shown:
		case p.unanswered[r] && shown == model.ReplicaDeletionSuccessful: // the response is assumed
		case p.missedResponse && awaitsRetry(is) && awaitsRetry(shown): // and so is the retry that it causes
		case isUnanswered && is == model.OnlineReplica && shown == model.ReplicaDeletionSuccessful: // also of a broker that is back
		case (is == model.OnlineReplica || is == model.NewReplica) && !own.IsLive(r.Broker): // assigned to a stopped broker
		default:
			p.violationf("%v is %v, but the observer shows %v", r, is, shown)
		}
	}
}

func assignedReplicas(v *model.View, topic string) (list []model.Replica) {
	for n, p := range v.Topic(topic).Partitions() {
		for _, id := range p.Assignment.Replicas {
			list = append(list, model.Replica{TopicPartition: model.TP(topic, n), Broker: id})
		}
	}
	return list
}

// readDeletion also checks that the queue, the graphs, Inspect, Home and Why of one dashboard agree.
func (p *deletionChecker) readDeletion(d *manualScreen, topic string) shownDeletion {
	f := d.frame
	x, ok := d.following.Deletion(f, topic)
	isQueued := ok && x.Stage != story.Deleted
	inspected := map[string]string{}
	for _, v := range statetree.New(f, nil).Details(statetree.IDOf(words.TopicSubject(topic))).Values {
		inspected[v.Label()] += v.Now.String() + " "
	}
	if !f.View.KnowsTopic(topic) {
		return shownDeletion{}
	}
	if why := f.Explanation; (why.State != "not-deleting") != isQueued {
		p.violationf("%s: %s is in the queue: %t, but Why says %s", f.Mode, topic, isQueued, why.Answer)
	}
	if !isQueued {
		return shownDeletion{}
	}

	shown := shownDeletion{isQueued: true, isKnown: x.Census.Known, waits: x.BlockedBy,
		isStarted: slices.Contains(x.Sets, model.DeletionStarted), isIneligible: slices.Contains(x.Sets, model.IneligibleForDeletion)}
	graphs := d.following.Census(f, topic)
	shown.isDoubted = graphs.Known && !graphs.Knows(graph.OfReplicas(model.ReplicaDeletionSuccessful))
	drawn := map[string]string{}
	count := func(state graph.State, name fmt.Stringer) string {
		n, _ := graphs.Count(state)
		label := "  " + statetree.ShortState(name.String())
		drawn[label] += ""
		if n == 0 || !graphs.Knows(state) {
			return ""
		}
		drawn[label] += itoa(n) + " "
		return fmt.Sprintf("%d %s,", n, name)
	}
	for _, state := range model.PartitionStates {
		shown.partitions += count(graph.OfPartitions(state), state)
	}
	for _, state := range model.ReplicaStates {
		if state != model.NonExistentReplica { // the graph counts those that the controller has forgotten
			count(graph.OfReplicas(state), state)
		}
	}
	for label, n := range drawn {
		if inspected[label] != n {
			p.violationf("%s: the graphs have %q of %s in%s, and Inspect %q", f.Mode, n, topic, label, inspected[label])
		}
	}
	if (inspected["deletion started"] == "yes ") != slices.Contains(x.Sets, model.DeletionStarted) {
		p.violationf("%s: the queue has %s in %v, but Inspect has %v", f.Mode, topic, x.Sets, inspected)
	}
	p.checkBlockers(f, &x)
	return shown
}

func (p *deletionChecker) checkBlockers(f *model.Frame, x *story.Deletion) {
	isOnHome := false
	for c := range f.Attention.All {
		isOnHome = isOnHome || (c.Kind == "deletion-blocked" && slices.Contains(c.Topics, x.Topic))
	}
	why := f.Explanation
	if isBlocked := x.BlockedBy != nil; isOnHome != isBlocked || (why.State == "waiting") != isBlocked || (isBlocked && f.Attention.DeletionsWaiting == 0) {
		p.violationf("%s: the queue says that %s waits for %v; blocked on Home: %t; Why: %s, %s", f.Mode, x.Topic, x.BlockedBy, isOnHome, why.State, why.Answer)
		return
	}
	if x.BlockedBy == nil {
		return
	}
	p.checkFixes(f, x)
	var brokers []int32
	movesBlock := false
	for _, code := range why.BlockedBy {
		movesBlock = movesBlock || strings.HasPrefix(code, "reassignment:")
		if id, ok := model.ParseID(strings.TrimPrefix(code, "broker:")); ok {
			brokers = append(brokers, id)
		}
	}
	slices.Sort(brokers)
	if !slices.Equal(brokers, x.BlockedBy.Brokers) || movesBlock != strings.Contains(x.BlockedBy.Other, "reassignment") {
		p.violationf("%s: the queue says that %s waits for %v, and Why for %v", f.Mode, x.Topic, x.BlockedBy, why.BlockedBy)
	}
}

// checkFixes checks that no start which finishes a withdrawn deletion is offered as harmless.
func (p *deletionChecker) checkFixes(f *model.Frame, x *story.Deletion) {
	if p.exists(model.DeleteTopicPath(x.Topic)) {
		return
	}
	for c := range f.Attention.All {
		for _, fix := range c.Fix {
			for _, id := range x.BlockedBy.Brokers {
				if len(fix.Act) == 1 && fix.Act[0] == (model.StartBroker{Broker: id}) && fix.Harm < model.LosesRecords {
					p.violationf("%s: starting broker %d deletes %s without a warning", f.Mode, id, x.Topic)
				}
			}
		}
	}
}
