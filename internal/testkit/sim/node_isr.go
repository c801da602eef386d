package sim

import (
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file simulates how leaders maintain their ISRs. A broker marks a partition as touched when
// something about it changes. The leader then reviews which followers are in sync, and may propose
// a new ISR. It submits the proposal to the controller in an AlterPartition request. Under an older
// inter-broker protocol, it writes the state znode itself and announces the change later.

const (
	maxFollowerLag = 30 * time.Second       // replica.lag.time.max.ms
	fetchInterval  = 500 * time.Millisecond // between two fetches of a follower that has caught up
	resendBackoff  = 50 * time.Millisecond  // after an AlterPartition request has failed

	// Changes that were written to ZooKeeper are announced once there has been no new one for
	// isrLinger, or no announcement for isrMaxDelay.
	isrLinger        = 5 * time.Second
	isrMaxDelay      = 60 * time.Second
	isrCheckInterval = 2_500 * time.Millisecond
)

// updateReplication lets the brokers react to the action that has just run: replicas catch up or
// fall behind, and leaders submit ISR changes.
func (s *Sim) updateReplication() {
	// A review can touch further partitions, so repeat until none is left.
	for reviewed := true; reviewed; {
		reviewed = false
		for _, n := range s.nodes {
			if n.running() && n.reviewTouchedPartitions() {
				reviewed = true
			}
		}
	}

	for _, n := range s.nodes {
		if !n.serving() || n.alteringISR || len(n.replicas.Proposals()) == 0 {
			continue
		}
		n.alteringISR = true
		if s.plan.ibp.AlterPartition() {
			n.sendAlterPartition()
		} else {
			n.writeISR()
		}
	}
}

// reviewHostedPartitions has the leaders review all partitions with a replica on n. That is due
// when n starts or stops serving.
func (n *node) reviewHostedPartitions() {
	for _, replica := range n.replicas.Hosted() {
		n.replicas.Touch(replica.TopicPartition)
	}
	n.reviewTouchedPartitions()
}

// reviewTouchedPartitions has the leaders review the partitions that have changed on n. It reports
// whether there were any.
func (n *node) reviewTouchedPartitions() bool {
	touched := n.replicas.TakeTouched()
	for _, tp := range touched {
		for _, leader := range n.s.nodes {
			if !leader.serving() {
				continue
			}
			schedule := func(delay time.Duration, do func()) { leader.afterIfAlive(delay.Truncate(resolution), do) }
			n.s.replication.Review(leader.replicas, leader.lags, maxFollowerLag, tp, schedule)
		}
	}
	return len(touched) > 0
}

// fetches reports whether a follower is fetching tp from the given leader, in the given epoch.
func (s *Sim) fetches(follower int32, tp model.TopicPartition, leader, epoch int32) bool {
	n := s.node(follower)
	return n != nil && n.serving() && n.replicas.Follows(tp, leader, epoch)
}

// catchUp returns a random time that a follower needs to catch up.
func (s *Sim) catchUp(int32) time.Duration { return s.upTo(s.plan.maxCatchUp) }

// sendAlterPartition sends all proposed ISR changes to the controller in one request. It repeats
// that until no proposal is left.
// Kafka: DefaultAlterPartitionManager.
func (n *node) sendAlterPartition() {
	proposals := n.replicas.Proposals()
	if len(proposals) == 0 || !n.serving() {
		n.alteringISR = false
		return
	}

	n.askController(n.alterPartitionRequest(proposals), func(response model.Response) {
		if response == nil {
			n.afterIfAlive(controllerBackoff, n.sendAlterPartition)
			return
		}
		backoff := n.applyAlterPartition(proposals, response.(*model.AlterPartitionResponse))
		n.afterIfAlive(backoff, n.sendAlterPartition)
	})
}

func (n *node) alterPartitionRequest(proposals []*broker.Proposal) *model.AlterPartition {
	const byTopicName, byTopicID = 1, 2 // versions of the request

	epoch, _ := n.replicas.Epochs()
	request := &model.AlterPartition{Version: byTopicID, BrokerID: n.id, BrokerEpoch: epoch}
	for _, p := range proposals {
		if !n.s.plan.ibp.TopicIDs() || p.TopicID.IsZero() {
			request.Version = byTopicName
		}
		request.Partitions = append(request.Partitions, model.AlterPartitionEntry{
			TopicPartition: p.TopicPartition,
			TopicID:        p.TopicID,
			ISR:            p.To.ISR,
			LeaderEpoch:    p.To.LeaderEpoch,
			PartitionEpoch: p.To.PartitionEpoch,
			Recovery:       p.To.Recovery,
		})
	}
	return request
}

// applyAlterPartition applies the controller's response to the proposals. It returns how long to
// wait before the next request.
func (n *node) applyAlterPartition(proposals []*broker.Proposal, response *model.AlterPartitionResponse) (backoff time.Duration) {
	if response.Error != model.ErrNone {
		return resendBackoff
	}

	decisions := map[model.TopicPartition]broker.Decision{}
	for _, p := range proposals {
		for _, result := range response.Partitions {
			matchesByID := result.Topic == "" && result.TopicID == p.TopicID && result.Partition == p.Partition
			if result.TopicPartition != p.TopicPartition && !matchesByID {
				continue
			}
			decision := broker.Decision{Code: int16(result.Error)}
			if result.Error == model.ErrNone {
				decision.State = result.Leadership.LeaderAndIsr
			}
			decisions[p.TopicPartition] = decision
		}
	}

	mustWait, rolledBack := n.replicas.ApplyDecisions(proposals, decisions)
	for _, tp := range rolledBack { // the leader reconsiders them at the next fetch
		n.afterIfAlive(fetchInterval, func() { n.replicas.Touch(tp) })
	}
	if mustWait {
		return resendBackoff
	}
	return 0
}

// writeISR writes the proposed ISR changes to ZooKeeper one by one, as leaders did before there was
// AlterPartition.
// Kafka: ReplicationUtils.updateLeaderAndIsr.
func (n *node) writeISR() {
	proposals := n.replicas.Proposals()
	if len(proposals) == 0 || !n.serving() {
		n.alteringISR = false
		return
	}
	if !n.canUseZooKeeper() {
		n.afterIfAlive(zooKeeperBackoff, n.writeISR)
		return
	}

	proposal := proposals[0]
	n.afterIfAlive(n.s.latency(), func() { n.executeISRWrite(proposal) })
}

// executeISRWrite runs when a leader's write reaches ZooKeeper. Once the response is back, writeISR
// goes on with the next proposal.
func (n *node) executeISRWrite(p *broker.Proposal) {
	if !n.canUseZooKeeper() {
		n.writeISR()
		return
	}

	path := znode.TopicPartitionStatePath(p.TopicPartition)
	state := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: p.To, ControllerEpoch: p.ControllerEpoch}
	data := znode.EncodePartitionState(state)
	result, _ := n.s.store.Apply(n.session, server.Set(path, data, p.To.PartitionEpoch))
	n.s.markActivity()

	n.afterIfAlive(n.s.latency(), func() {
		written := result.Code == server.OK
		n.replicas.ApplyWriteResult(p, result.Stat.Version, written)
		if written {
			if first := n.isrChanges.Add(p.TopicPartition, n.s.clock()); first {
				n.afterIfAlive(isrCheckInterval, n.announceISR)
			}
		}
		n.writeISR()
	})
}

// announceISR tells the controller about the written ISR changes if they are due, and otherwise
// checks again later.
// Kafka: ZkAlterPartitionManager.maybePropagateIsrChanges.
func (n *node) announceISR() {
	if n.canUseZooKeeper() {
		if due := n.isrChanges.Due(n.s.clock(), isrLinger, isrMaxDelay); due != nil {
			n.notifyController(znode.IsrChangePath(""), znode.EncodeIsrChange(due))
			return
		}
	}
	n.afterIfAlive(isrCheckInterval, n.announceISR)
}
