package broker

import (
	"context"
	"errors"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// From inter-broker protocol 2.7-IV2 on, a leader asks the controller to change an ISR by sending
// it an AlterPartition request. For older protocols, see announce.go.

const (
	controllerPollInterval = 100 * time.Millisecond // between attempts to reach the controller
	resendBackoff          = 50 * time.Millisecond  // before proposals are sent again

	// From this version on, AlterPartition identifies topics by ID instead of by name.
	alterPartitionTopicIDVersion = 2
)

var errNoAlterPartition = errors.New("the broker or the controller does not support AlterPartition")

// sendProposals sends the queued ISR changes to the controller until none is left. One request is in
// flight at a time, with all the changes that were queued when it was started.
//
// Kafka: DefaultAlterPartitionManager.
func (proc *process) sendProposals() {
	for {
		batch := proc.nextBatchOrFinish()
		if len(batch) == 0 {
			return
		}

		var backOff bool
		resp, version, err := proc.callAlterPartition(batch)
		switch {
		case errors.Is(err, errNoAlterPartition):
			backOff = true
		case err != nil: // the process has ended
			return
		default:
			proc.updateIfAlive(func() { backOff = proc.handleAlterPartitionResponse(batch, version, resp) })
		}

		if backOff && !proc.sleep(resendBackoff) {
			return
		}
	}
}

// nextBatchOrFinish returns the queued ISR changes. If there are none, it records that the sending
// goroutine has finished, so the caller must return.
func (proc *process) nextBatchOrFinish() (batch []*Proposal) {
	proc.cluster.update(func() {
		if proc.alive() {
			batch = proc.replicas.Proposals()
		}
		proc.sendingProposals = len(batch) > 0
	})
	return batch
}

// callAlterPartition sends batch to the controller, and retries until it gets a response without
// NOT_CONTROLLER. The error is errNoAlterPartition, or context.Canceled if the process has ended.
//
// Kafka: NodeToControllerRequestThread.
func (proc *process) callAlterPartition(batch []*Proposal) (resp *kmsg.AlterPartitionResponse, version int16, err error) {
	var brokerEpoch int64
	proc.cluster.withLock(func() { brokerEpoch = proc.replicas.brokerEpoch })

	for proc.ctx.Err() == nil {
		if proc.alterPartitionLink == nil {
			proc.alterPartitionLink = proc.connectToController()
		}

		if l := proc.alterPartitionLink; l != nil {
			req := proc.broker.buildAlterPartition(batch, brokerEpoch, l.maxAlterPartition)
			if req == nil {
				return nil, 0, errNoAlterPartition
			}
			if resp, ok := proc.tryAlterPartition(l, req); ok {
				return resp, req.Version, nil
			}
			proc.disconnect(l)
			proc.alterPartitionLink = nil
		}

		if !proc.sleep(controllerPollInterval) {
			break
		}
	}
	return nil, 0, context.Canceled
}

// tryAlterPartition sends req once. It returns false if the call fails or the peer is not the controller.
func (proc *process) tryAlterPartition(l *link, req *kmsg.AlterPartitionRequest) (*kmsg.AlterPartitionResponse, bool) {
	response, err := proc.callController(l, req, noTimeout)
	if err != nil {
		return nil, false
	}
	resp := response.(*kmsg.AlterPartitionResponse)
	return resp, !hasNotControllerError(resp)
}

// alterPartitionVersion returns the highest version in which the broker can send batch to a
// controller that supports versions up to controllerMax. It returns false if there is none.
func (b *Broker) alterPartitionVersion(batch []*Proposal, controllerMax int16) (int16, bool) {
	brokerMax, ok := maxVersion(b.settings.Release, keyAlterPartition)
	if !ok || controllerMax <= noSupportedVersion {
		return 0, false
	}
	version := min(brokerMax, controllerMax)

	canUseTopicIDs := b.settings.InterBrokerProtocol.TopicIDs()
	for _, proposal := range batch {
		if proposal.TopicID.IsZero() {
			canUseTopicIDs = false
		}
	}
	if !canUseTopicIDs {
		version = min(version, alterPartitionTopicIDVersion-1)
	}
	return version, true
}

// buildAlterPartition builds the request for batch, which must be sorted by topic. It returns nil if
// alterPartitionVersion finds no version.
//
// Kafka: DefaultAlterPartitionManager.buildRequest.
func (b *Broker) buildAlterPartition(
	batch []*Proposal, brokerEpoch int64, controllerMax int16,
) *kmsg.AlterPartitionRequest {
	version, ok := b.alterPartitionVersion(batch, controllerMax)
	if !ok {
		return nil
	}

	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version = version
	req.BrokerID = b.id
	req.BrokerEpoch = brokerEpoch

	for i, proposal := range batch {
		if i == 0 || proposal.Topic != batch[i-1].Topic {
			t := kmsg.NewAlterPartitionRequestTopic()
			t.Topic = proposal.Topic
			t.TopicID = proposal.TopicID
			req.Topics = append(req.Topics, t)
		}
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions = append(topic.Partitions, b.alterPartitionEntry(proposal))
	}
	return req
}

func (b *Broker) alterPartitionEntry(proposal *Proposal) kmsg.AlterPartitionRequestTopicPartition {
	p := kmsg.NewAlterPartitionRequestTopicPartition()
	p.Partition = proposal.Partition
	p.LeaderEpoch = proposal.To.LeaderEpoch
	p.PartitionEpoch = proposal.To.PartitionEpoch
	p.NewISR = proposal.To.ISR
	if b.settings.InterBrokerProtocol.LeaderRecovery() {
		p.LeaderRecoveryState = int8(proposal.To.Recovery)
	}

	// A ZooKeeper-mode broker doesn't know the epochs of other brokers.
	for _, id := range proposal.To.ISR {
		member := kmsg.NewAlterPartitionRequestTopicPartitionNewEpochISR()
		member.BrokerID = id
		member.BrokerEpoch = unknownBrokerEpoch
		p.NewEpochISR = append(p.NewEpochISR, member)
	}
	return p
}

// hasNotControllerError reports whether resp has NOT_CONTROLLER at the top level or for any partition.
func hasNotControllerError(resp *kmsg.AlterPartitionResponse) bool {
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == codeNotController {
				return true
			}
		}
	}
	return resp.ErrorCode == codeNotController
}

// handleAlterPartitionResponse applies the controller's response to batch, and reports whether to
// wait before the next request. The caller must hold the cluster's lock.
func (proc *process) handleAlterPartitionResponse(
	batch []*Proposal, version int16, resp *kmsg.AlterPartitionResponse,
) (backOff bool) {
	if resp.ErrorCode != codeNone {
		return true
	}

	topicNames := map[model.Uuid]string{}
	for _, proposal := range batch {
		topicNames[proposal.TopicID] = proposal.Topic
	}
	decisions := map[model.TopicPartition]Decision{}
	for _, t := range resp.Topics {
		topic := t.Topic
		if version >= alterPartitionTopicIDVersion {
			topic = topicNames[t.TopidID] // kmsg spells it so
		}
		for _, p := range t.Partitions {
			decisions[model.TP(topic, p.Partition)] = decisionOf(p)
		}
	}

	// If a change was rolled back, the leader proposes it again at the follower's next fetch.
	backOff, rolledBack := proc.replicas.ApplyDecisions(batch, decisions)
	for _, tp := range rolledBack {
		proc.schedule(proc.broker.settings.FetchInterval, func() { proc.replicas.Touch(tp) })
	}
	return backOff
}

func decisionOf(p kmsg.AlterPartitionResponseTopicPartition) Decision {
	state := model.LeaderAndIsr{
		Leader:         p.LeaderID,
		LeaderEpoch:    p.LeaderEpoch,
		ISR:            p.ISR,
		Recovery:       model.RecoveryState(p.LeaderRecoveryState),
		PartitionEpoch: p.PartitionEpoch,
	}
	if state.Recovery != model.Recovered && state.Recovery != model.Recovering {
		return Decision{Code: codeUnknownServerError, State: state}
	}
	return Decision{Code: p.ErrorCode, State: state}
}
