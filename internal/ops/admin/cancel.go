package admin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// CancelDeletion returns a plan to cancel the pending deletion of topics. The plan also forces a controller
// failover, because the controller remembers a deletion even after its request znode is removed.
//
// If a deletion has already started, the brokers that were up have lost the topic's records but may
// still be in the ISR. If one of them became leader, the other replicas would discard their records
// too. The plan therefore limits the ISR to brokers that are down, because they never received the
// request to delete.
func (p *Planner) CancelDeletion(topics ...string) (*Plan, error) {
	subject := ""
	if len(topics) == 1 {
		subject = topics[0]
	}
	d := p.newDraft("cancel the deletion of "+strings.Join(topics, ", "), subject)
	d.plan.Risk = model.MayLoseData
	var kept keptPartitions
	for _, topic := range topics {
		_, a, ok := d.readExistingTopic(topic)
		if !ok {
			return d.finish()
		}
		marker := d.get(model.DeleteTopicPath(topic))
		if !d.checkDeleting(topic, marker) {
			return d.finish()
		}
		if marker.Stat.NumChildren > 0 {
			d.check("the request can be removed", false, "%s has znodes below it: delete them first", marker.Path)
		}
		d.warnOf(lossOfService, "once the controller has read the request, the brokers delete the consumers' committed offsets for %s; cancelling does not restore them", topic)
		d.keepPartitions(topic, &a, &kept)
		if !marker.Missing {
			d.delete(marker)
		}
	}
	// Kafka: TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue skips a partition that the broker has forgotten.
	d.warnOf(lossOfService, "a transaction that ended during the deletion will either hang, or commit or abort with its "+
		"producer's next one, so read_committed consumers may miss committed records or see aborted ones")
	d.plan.Outcome = kept.String()
	d.moveController()
	d.checkSize(splitTheChange)
	if p, move := d.plan, d.plan.follower; move != nil {
		for _, topic := range topics {
			p.Watch = append(p.Watch, model.TopicPath(topic))
		}
		p.follower = func() Follower {
			return &cancelDeletionFollower{Follower: move(), topics: topics, czxids: p.effects.topics}
		}
	}
	return d.finish()
}

// checkDeleting accepts a topic without a marker only if the brokers show that its logs are gone. Otherwise a new ISR
// could replace replicas that have all records.
func (d *draft) checkDeleting(topic string, marker model.Znode) bool {
	const name = "the topic is marked for deletion"
	switch {
	case !marker.Missing:
		d.check(name, true, "%s exists", marker.Path)
		return true
	case d.planner.queried == nil:
		d.check(name, false, "there is no request to delete %s: %s does not exist. If it was removed by hand, add --ask-brokers", topic, marker.Path)
	case d.planner.queried.HalfDeleted()[topic] != state.Yes:
		d.check(name, false, "there is no request to delete %s: %s does not exist, and the brokers show no sign of deleted logs", topic, marker.Path)
	default:
		d.check(name, true, "%s does not exist, but the live brokers have deleted their logs", marker.Path)
		return true
	}
	return false
}

// cancelDeletionFollower is the Follower for a cancelled deletion. It waits for the controller failover and then
// checks that the old controller didn't finish deleting the topics.
type cancelDeletionFollower struct {
	Follower
	topics []string
	czxids map[string]int64
}

func (f *cancelDeletionFollower) Poll(s *state.Cluster, now time.Time) Progress {
	o := f.Follower.Poll(s, now)
	gone := slices.DeleteFunc(slices.Clone(f.topics), func(topic string) bool { return s.TopicCzxid(topic) == f.czxids[topic] })
	if o.Result != Done || len(gone) == 0 {
		return o
	}
	return Progress{State: "partly", Result: Partly, Text: o.Text + ", but the old controller has finished the deletion of " + strings.Join(gone, ", ")}
}

// keptPartitions counts partitions by the state they will be in after their deletion is cancelled.
type keptPartitions struct{ untouched, offline, empty int }

func (k keptPartitions) String() string {
	return fmt.Sprintf("This will keep %s: %d unchanged, %d offline until a broker returns, %d empty. The controller will be moved.",
		model.Plural(k.untouched+k.offline+k.empty, "partition"), k.untouched, k.offline, k.empty)
}

// keepPartitions says what is left of each partition, and plans who still counts as in sync.
func (d *draft) keepPartitions(topic string, a *model.TopicAssignment, kept *keptPartitions) {
	live := model.BrokerIDs(d.brokers())
	var paths []string
	for i := range a.Partitions {
		paths = append(paths, model.TopicPartitionStatePath(model.TP(topic, a.Partitions[i].Partition)))
	}
	var lost []model.TopicPartition
	var doubtful []int32 // brokers that are down together with another replica
	untouched := 0
	for i, z := range d.getAll(paths...) {
		tp := model.TP(topic, a.Partitions[i].Partition)
		l, present, err := model.DecodePartitionState(z.Path, z.Data)
		isr, begun := state.KeptISR(&l.LeaderAndIsr, a.Partitions[i].Replicas, live)
		switch {
		case z.Missing || !present || err != nil:
			lost = append(lost, tp)
		case !begun:
			untouched++
			d.requireUnchanged(z)
		case len(isr) == 0:
			lost = append(lost, tp)
			d.requireUnchanged(z)
		default:
			outlook := "which may still have its records; the others may have been told to delete them"
			if ids := model.Without(a.Partitions[i].Replicas, live); len(ids) > 1 {
				doubtful = append(doubtful, model.Without(ids, doubtful)...)
				outlook = "which may have deleted its records; save the logs of " + state.NameBrokers(ids) + " first"
			}
			d.expect("%s: offline until you start broker %s, %s", tp, model.JoinIDs(isr), outlook)
			if slices.Equal(l.ISR, isr) {
				d.requireUnchanged(z)
				continue
			}
			l.ISR = isr
			d.setKeepingForeignFields(z, model.EncodePartitionState(l))
		}
	}
	kept.untouched += untouched
	kept.empty += len(lost)
	kept.offline += len(paths) - untouched - len(lost)
	for _, tp := range lost {
		d.plan.effects.partitions[tp] = effect{deleted: true}
	}
	if untouched > 0 {
		d.expect("%s: %s unchanged, because the deletion had not reached them", topic, model.Plural(untouched, "partition"))
	}
	if doubtful != nil {
		slices.Sort(doubtful)
		d.warnOf(lossOfRecords, "any of %s may have deleted its logs for %s before it went down. If such a broker leads, the others "+
			"will delete their records too, so save a copy of those logs before you start any of them", state.NameBrokers(doubtful), topic)
	}
	if untouched+len(lost) < len(paths) {
		d.warnOf(lossOfRecords, "records that were written to %s after the surviving broker went down are gone", topic)
	}
	if len(lost) > 0 {
		d.warnOf(lossOfRecords, "these partitions will come back empty, because every broker that had their records may have been told "+
			"to delete them: %s", model.FirstOf(lost, maxListed, ", "))
	}
}
