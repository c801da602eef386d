package broker

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// The simulated followers send no Fetch requests. Instead, a partition is "touched" whenever its
// replication may have started or stopped, as when a broker dies or a leader changes. Before it
// releases the lock, Cluster.update "reviews" each touched partition: it tells the leader which
// followers are fetching, and copies records to them.

// reviewState is what a cluster keeps between reviews.
type reviewState struct {
	replication Replication

	// touched has the partitions that the cluster itself has touched. Each Replicas has its own list.
	touched []model.TopicPartition

	// leaders lists, sorted, the brokers that led a partition at its last review or have started to
	// lead it since. There can be several, because a former leader may not know of its successor.
	leaders map[model.TopicPartition][]int32
}

// propagate reviews the touched partitions until none is left, since one review can call for
// another. It then starts or schedules the work that has resulted.
func (c *Cluster) propagate() {
	for {
		for b := range c.upBrokers() {
			c.recordLeaderships(b)
		}
		touched := c.takeTouched()
		if len(touched) == 0 {
			break
		}
		for _, tp := range touched {
			c.review(tp)
		}
	}

	for b := range c.upBrokers() {
		b.process.startPendingWork()
	}
	c.resetTimer()
}

// recordLeaderships adds b to c.reviews.leaders for the partitions that it has started to lead. These are
// among its touched partitions.
func (c *Cluster) recordLeaderships(b *Broker) {
	replicas := b.process.replicas
	for _, tp := range replicas.touched {
		if replicas.ledPartition(tp) == nil {
			continue
		}
		if i, found := slices.BinarySearch(c.reviews.leaders[tp], b.id); !found {
			c.reviews.leaders[tp] = slices.Insert(c.reviews.leaders[tp], i, b.id)
		}
	}
}

// takeTouched removes and returns the touched partitions of the cluster and of its running brokers,
// sorted and without duplicates.
func (c *Cluster) takeTouched() []model.TopicPartition {
	touched := c.reviews.touched
	c.reviews.touched = nil
	for b := range c.upBrokers() {
		replicas := b.process.replicas
		if touched == nil {
			touched = replicas.touched // saves copying a list that can be long
		} else {
			touched = append(touched, replicas.touched...)
		}
		replicas.touched = nil
	}

	slices.SortFunc(touched, model.TopicPartition.Compare)
	return slices.Compact(touched)
}

// review tells each leader of a partition which of its followers are fetching, and lets those
// followers replicate.
func (c *Cluster) review(tp model.TopicPartition) {
	c.removeFormerLeaders(tp)
	for _, id := range c.reviews.leaders[tp] {
		leader := c.brokers[id]
		if !leader.isResponsive() {
			continue
		}

		proc := leader.process
		p := proc.replicas.ledPartition(tp)
		schedule := func(delay time.Duration, task func()) {
			proc.schedule(delay, func() { c.runReviewTask(leader, p, task) })
		}
		c.markThrottled(leader, p)
		c.reviews.replication.Review(proc.replicas, proc.lagChecks, leader.settings.ReplicaLagTime, tp, schedule)
		c.replicate(leader, p)
	}
}

// removeFormerLeaders removes from c.reviews.leaders the brokers that are down or have stopped leading tp.
func (c *Cluster) removeFormerLeaders(tp model.TopicPartition) {
	before := c.reviews.leaders[tp]
	leaders := slices.DeleteFunc(before, func(id int32) bool {
		proc := c.brokers[id].process
		return proc == nil || proc.replicas.ledPartition(tp) == nil
	})
	if len(leaders) == 0 {
		delete(c.reviews.leaders, tp)
	} else if len(leaders) < len(before) {
		c.reviews.leaders[tp] = leaders
	}
}

// runReviewTask runs a task that a review of p has scheduled, or defers it if the leader is unresponsive.
func (c *Cluster) runReviewTask(leader *Broker, p *partition, task func()) {
	proc := leader.process
	if !leader.isResponsive() {
		proc.blocked.deferredTasks = append(proc.blocked.deferredTasks, task)
		return
	}

	task()
	// The task may have marked a follower as caught up, which gives it the rest of the log.
	if proc.replicas.ledPartition(p.tp) == p {
		c.replicate(leader, p)
	}
}

// fetchesFrom reports whether broker id is fetching tp from leader in the given leader epoch.
func (c *Cluster) fetchesFrom(id int32, tp model.TopicPartition, leader, epoch int32) bool {
	b := c.brokers[id]
	if b == nil || !b.isResponsive() {
		return false
	}
	blocked := b.behavior.Mode == command.Lagging || b.cutFrom[leader] || !c.understands(leader, b)
	return !blocked && b.process.replicas.Follows(tp, leader, epoch)
}

// understands reports whether a leader can parse a follower's fetches. Their version follows from the follower's
// protocol and isn't negotiated. Here, every protocol has a version of its own.
//
// Kafka: MetadataVersion.fetchRequestVersion.
func (c *Cluster) understands(leader int32, follower *Broker) bool {
	return c.brokers[leader].settings.Release >= follower.settings.InterBrokerProtocol
}

// drawCatchUpTime returns how long broker id takes to catch up with a leader, with random jitter.
func (c *Cluster) drawCatchUpTime(id int32) time.Duration {
	s := &c.brokers[id].settings
	if c.cfg.Rand == nil || s.CatchUpJitter <= 0 {
		return s.CatchUp
	}
	jitter := time.Duration(c.cfg.Rand.Int64N(int64(s.CatchUpJitter) + 1))
	return s.CatchUp + jitter
}
