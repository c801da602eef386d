package rules

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the evidence that explanations cite about partitions, the controller and brokers. A
// piece of evidence usually names a znode and summarizes it. citeZnode and citeTopic take two summaries, one
// for when the znode exists and one for when it doesn't.
//
// c.view may be a controller's in-memory state, which can differ from the znodes. The evidence then says so.

// stateEvidence returns evidence of tp's leader and ISR.
func (c *knownCluster) stateEvidence(tp model.TopicPartition) finding.Evidence {
	p := c.view.Partition(tp)
	if p == nil || p.Leadership == nil {
		return c.unknownStateEvidence(tp, p)
	}
	l := p.Leadership
	if c.isPastedOutput() { // the output of a tool such as kafka-topics.sh, which shows no epochs
		return pasteEvidence("%s has leader %s, ISR %s", tp, model.LeaderName(l.Leader), model.IDsOrNone(l.ISR))
	}

	summary := fmt.Sprintf("leader %d, leader epoch %d, ISR %s, controller epoch %d",
		l.Leader, l.LeaderEpoch, model.IDsOrNone(l.ISR), l.ControllerEpoch)
	if l.Recovery == model.Recovering {
		summary += ", recovering from an unclean election"
	}
	evidence := c.citeZnode(znode.TopicPartitionStatePath(tp), summary, "in memory "+summary)

	// The partition epoch is the version of the state znode that the controller last saw.
	if evidence.Version != nil && *evidence.Version != l.PartitionEpoch {
		evidence.Says = fmt.Sprintf("changed since the controller read version %d: %s", l.PartitionEpoch, summary)
	}
	return evidence
}

// unknownStateEvidence cites the state znode of a partition whose leader and ISR are unknown. p may be nil.
func (c *knownCluster) unknownStateEvidence(tp model.TopicPartition, p *model.Partition) finding.Evidence {
	const ifMissing = "the partition never had a leader, or its state was deleted"
	path := znode.TopicPartitionStatePath(tp)
	if p != nil && p.Unreadable != "" {
		return c.citeZnode(path, c.describeUnreadable(path, p.Unreadable), ifMissing)
	}
	return c.citeZnode(path, "the partition's state", ifMissing)
}

// assignmentEvidence returns evidence of p's replicas, including any reassignment.
func (c *knownCluster) assignmentEvidence(tp model.TopicPartition, p *model.Partition) finding.Evidence {
	a := p.Assignment
	summary := fmt.Sprintf("partition %d has replicas %s", tp.Partition, model.IDsOrNone(a.Replicas))
	if a.IsBeingReassigned() {
		summary += fmt.Sprintf(", adding %s, removing %s", model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing))
	}
	return c.citeTopic(tp.Topic, summary, "there is no such topic, but the controller remembers it")
}

// offlineReplicaEvidence returns evidence of why tp's replicas on the given brokers are offline.
func (c *knownCluster) offlineReplicaEvidence(tp model.TopicPartition, ids []int32) []finding.Evidence {
	_, evidence := c.offlineEvidence(tp, ids)
	return evidence
}

// controllerEvidence returns evidence of who the controller is according to /controller. If the
// in-memory state disagrees, the evidence mentions both:
//
//	broker 2 is the controller; in memory broker 1 is the controller
func (c *knownCluster) controllerEvidence() finding.Evidence {
	controller := c.controllerStatus()
	summary := describeController(controller)
	evidence := c.citeZnode(znode.ControllerPath, summary, "there is no controller")
	z, ok := c.readZnode(znode.ControllerPath)
	if !c.knows(state.ControllerMemory) || !ok {
		return evidence
	}

	storedID, namesBroker, err := znode.DecodeController(z.Path, z.Data)
	switch {
	case err != nil || !namesBroker:
		evidence.Contrast("cannot be read", summary)
	case storedID != controller.ID:
		evidence.Contrast(fmt.Sprintf("broker %d is the controller", storedID), summary)
	}
	return evidence
}

// epochEvidence returns evidence of the controller epoch in /controller_epoch. It also mentions the
// in-memory epoch if that differs, as it does once another broker has become the controller:
//
//	controller epoch 8; in memory 7
func (c *knownCluster) epochEvidence() finding.Evidence {
	summary := fmt.Sprintf("controller epoch %d", c.view.Epoch)
	evidence := c.citeZnode(znode.ControllerEpochPath, summary, "treated as 0")
	z, ok := c.readZnode(znode.ControllerEpochPath)
	if !c.knows(state.ControllerMemory) || !ok {
		return evidence
	}

	storedEpoch, err := znode.DecodeControllerEpoch(z.Path, z.Data)
	switch {
	case err != nil:
		evidence.Contrast("cannot be read", summary)
	case storedEpoch != c.view.Epoch:
		evidence.Contrast(fmt.Sprintf("controller epoch %d", storedEpoch), fmt.Sprint(c.view.Epoch))
	}
	return evidence
}

// brokerEvidence returns evidence that says only whether a broker is registered.
func (c *knownCluster) brokerEvidence(id int32) finding.Evidence {
	ifExists := fmt.Sprintf("broker %d is registered", id)
	ifMissing := fmt.Sprintf("broker %d is not registered", id)
	return c.citeZnode(znode.BrokerIDPath(id), ifExists, ifMissing)
}

// registrationEvidence is like brokerEvidence, but gives the details of the registration or says why it
// can't be read. b is the decoded registration, or nil.
func (c *knownCluster) registrationEvidence(id int32, b *model.Broker) finding.Evidence {
	return c.datedRegistrationEvidence(id, b, "")
}

// datedRegistrationEvidence is like registrationEvidence, but includes the registration time. since is a
// phrase from registeredSince, such as " since 2024-05-01 12:00:00", or "" to omit the time.
func (c *knownCluster) datedRegistrationEvidence(id int32, b *model.Broker, since string) finding.Evidence {
	path := znode.BrokerIDPath(id)
	evidence := c.citeZnode(path, summarizeBrokerZnode(b, since), fmt.Sprintf("broker %d is not registered", id))
	if b == nil || c.hasUnparsableRegistration(id) {
		if znodeErr, ok := c.znodes.ZnodeError(path); ok {
			evidence.Says = znodeErr.Short()
		}
	}
	return evidence
}

// summarizeBrokerZnode describes the registration b, which may be nil:
//
//	registered since 2024-05-01 12:00:00, broker epoch 25, endpoints PLAINTEXT://kafka1:9092
func summarizeBrokerZnode(b *model.Broker, since string) string {
	if b == nil {
		return "registered"
	}
	if len(b.Endpoints) == 0 {
		return fmt.Sprintf("registered%s, broker epoch %d", since, b.Epoch)
	}

	var endpoints []string
	for _, endpoint := range b.Endpoints {
		endpoints = append(endpoints, endpoint.String())
	}
	return fmt.Sprintf("registered%s, broker epoch %d, endpoints %s",
		since, b.Epoch, text.Printable(strings.Join(endpoints, ", ")))
}
