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

// This file builds the evidence that explanations cite about partitions, brokers and the controller. A
// piece of evidence usually names a znode and says what it shows. citeZnode takes two texts, one for when
// the znode exists and one for when it doesn't.

// stateEvidence returns evidence of tp's leader and ISR, taken from its state znode or from the
// controller's in-memory state.
func (c *knownCluster) stateEvidence(tp model.TopicPartition) finding.Evidence {
	path := znode.TopicPartitionStatePath(tp)
	p := c.view.Partition(tp)
	if p == nil || p.Leadership == nil {
		fact := "the partition's state"
		if p != nil && p.Unreadable != "" {
			fact = c.describeUnreadable(path, p.Unreadable)
		}
		return c.citeZnode(path, fact, "the partition never had a leader, or its state was deleted")
	}

	l := p.Leadership
	if c.isPastedOutput() {
		return pasteEvidence("%s has leader %s, ISR %s", tp, model.LeaderName(l.Leader), model.IDsOrNone(l.ISR))
	}
	fact := fmt.Sprintf("leader %d, leader epoch %d, ISR %s, controller epoch %d",
		l.Leader, l.LeaderEpoch, model.IDsOrNone(l.ISR), l.ControllerEpoch)
	if l.Recovery == model.Recovering {
		fact += ", recovering from an unclean election"
	}

	// The partition epoch is the version of the state znode that the controller last saw.
	evidence := c.citeZnode(path, fact, "in memory "+fact)
	if evidence.Version != nil && *evidence.Version != l.PartitionEpoch {
		evidence.Says = fmt.Sprintf("changed since the controller read version %d: %s", l.PartitionEpoch, fact)
	}
	return evidence
}

// assignmentEvidence returns evidence of p's replicas, including any reassignment.
func (c *knownCluster) assignmentEvidence(tp model.TopicPartition, p *model.Partition) finding.Evidence {
	a := p.Assignment
	fact := fmt.Sprintf("partition %d has replicas %s", tp.Partition, model.IDsOrNone(a.Replicas))
	if a.IsBeingReassigned() {
		fact += fmt.Sprintf(", adding %s, removing %s", model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing))
	}
	return c.citeTopic(tp.Topic, fact, "there is no such topic, but the controller remembers it")
}

// epochEvidence returns evidence of the controller epoch in /controller_epoch. It also mentions the
// in-memory epoch if that differs, as it does once another broker has become the controller.
func (c *knownCluster) epochEvidence() finding.Evidence {
	evidence := c.citeZnode(znode.ControllerEpochPath, fmt.Sprintf("controller epoch %d", c.view.Epoch), "treated as 0")
	z, ok := c.readZnode(znode.ControllerEpochPath)
	if !c.knows(state.ControllerMemory) || !ok {
		return evidence
	}

	storedEpoch, err := znode.DecodeControllerEpoch(z.Path, z.Data)
	switch {
	case err != nil:
		evidence.Contrast("cannot be read", fmt.Sprintf("controller epoch %d", c.view.Epoch))
	case storedEpoch != c.view.Epoch:
		evidence.Contrast(fmt.Sprintf("controller epoch %d", storedEpoch), fmt.Sprint(c.view.Epoch))
	}
	return evidence
}

// offlineReplicaEvidence returns evidence of why tp's replicas on the given brokers are offline.
func (c *knownCluster) offlineReplicaEvidence(tp model.TopicPartition, ids []int32) []finding.Evidence {
	_, evidence := c.offlineEvidence(tp, ids)
	return evidence
}

// controllerEvidence returns evidence of who the controller is according to /controller. If the
// in-memory state disagrees, the evidence mentions both.
func (c *knownCluster) controllerEvidence() finding.Evidence {
	controller := c.controllerStatus()
	evidence := c.citeZnode(znode.ControllerPath, describeController(controller), "there is no controller")
	z, ok := c.readZnode(znode.ControllerPath)
	if !c.knows(state.ControllerMemory) || !ok {
		return evidence
	}

	id, namesBroker, err := znode.DecodeController(z.Path, z.Data)
	switch {
	case err != nil || !namesBroker:
		evidence.Contrast("cannot be read", describeController(controller))
	case id != controller.ID:
		inZnode := fmt.Sprintf("broker %d is the controller", id)
		evidence.Contrast(inZnode, describeController(controller))
	}
	return evidence
}

// brokerEvidence returns evidence showing whether a broker is registered.
func (c *knownCluster) brokerEvidence(id int32) finding.Evidence {
	ifExists := fmt.Sprintf("broker %d is registered", id)
	ifMissing := fmt.Sprintf("broker %d is not registered", id)
	return c.citeZnode(znode.BrokerIDPath(id), ifExists, ifMissing)
}

// registrationEvidence returns evidence for a broker's registration. b is the decoded registration, or nil.
func (c *knownCluster) registrationEvidence(id int32, b *model.Broker) finding.Evidence {
	return c.datedRegistrationEvidence(id, b, "")
}

// datedRegistrationEvidence is like registrationEvidence, but includes the registration time. The last
// argument is a phrase from registeredSince, or "" to omit the time.
func (c *knownCluster) datedRegistrationEvidence(id int32, b *model.Broker, since string) finding.Evidence {
	description := "registered"
	if b != nil {
		description = fmt.Sprintf("registered%s, broker epoch %d", since, b.Epoch)

		var endpoints []string
		for i := range b.Endpoints {
			endpoints = append(endpoints, b.Endpoints[i].String())
		}
		if endpoints != nil {
			description += ", endpoints " + text.Printable(strings.Join(endpoints, ", "))
		}
	}

	path := znode.BrokerIDPath(id)
	evidence := c.citeZnode(path, description, fmt.Sprintf("broker %d is not registered", id))
	if b == nil || c.hasUnparsableRegistration(id) {
		if znodeErr, ok := c.znodes.ZnodeError(path); ok {
			evidence.Says = znodeErr.Short()
		}
	}
	return evidence
}
