package debugger_test

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file watches each step of a controller in the twin test (see twin_test.go), and checks it against the
// cluster as it is at that moment. Comparing the final state of two clusters would miss some harmful steps,
// such as a needless unclean election that happens to lose no record.
//
// The rules are listed in twin_rules_test.go. What has happened so far is kept in twin_history*_test.go.

// beforeCall examines the leaders and ISRs that a controller is about to write to ZooKeeper.
func (c *twinCluster) beforeCall(call *model.Call) {
	for _, op := range call.Ops {
		if isStateWrite(op) {
			c.beforeStateWrite(op)
		}

		// A client's marker comes from an admin request, which is not fenced by the controller epoch.
		ref := znode.ParsePath(op.Path)
		if call.Fenced && op.Kind == model.OpCreate && ref.Kind == znode.DeleteTopicKind {
			c.checkConsent(ref.Topic)
		}
	}
}

func isStateWrite(op model.Op) bool {
	return op.Kind == model.OpSet && znode.ParsePath(op.Path).Kind == znode.PartitionStateKind
}

func (c *twinCluster) beforeStateWrite(op model.Op) {
	ref := znode.ParsePath(op.Path)
	tp := ref.TopicPartition()
	current := c.state(tp)
	if current == nil || current.PartitionEpoch != op.Version {
		return // ZooKeeper will reject the write
	}

	next, _, _ := znode.DecodePartitionState(op.Path, op.Data)
	added := model.Without(next.ISR, current.ISR)

	// A write doesn't say why it is made. It carries out an unclean election if the controller has chosen an
	// unclean leader for tp, and no member of the old ISR remains.
	strategy, choseUncleanLeader := c.unclean.decided[tp]
	if choseUncleanLeader && haveNoCommonBroker(current.ISR, next.ISR) {
		c.checkUncleanElection(tp, strategy, current.ISR)
		c.unclean.recordWrite(tp)
	} else {
		c.checkISRExpansion(tp, added, current.ISR)
	}
}

func haveNoCommonBroker(a, b []int32) bool {
	return !slices.ContainsFunc(a, func(id int32) bool { return slices.Contains(b, id) })
}

// checkUncleanElection checks that an unclean election is needed and, if it is automatic, that it is allowed.
func (c *twinCluster) checkUncleanElection(tp model.TopicPartition, strategy model.Strategy, isr []int32) {
	canLead := func(id int32) bool { return c.isHealthy(id) && !c.brokers[id].stopping }
	if slices.ContainsFunc(isr, canLead) {
		c.violations.addBreachOf(uncleanOnlyIfNeeded,
			"%s has an unclean election, although a broker of the ISR %v is up", tp, isr)
	}

	isAutomatic := strategy == model.OfflineStrategy // the controller's own reaction to an offline partition
	if isAutomatic && !c.allowsUnclean(tp.Topic) {
		c.violations.addBreachOf(uncleanOnlyIfAllowed, "%s has an unclean election, although that is forbidden", tp)
	}
}

// checkISRExpansion checks that no added broker lacks more records than a current member of the ISR.
func (c *twinCluster) checkISRExpansion(tp model.TopicPartition, added, isr []int32) {
	for _, id := range added {
		if c.brokers[id].lostSession {
			continue // the controller has yet to remove it again, which the final comparison will verify
		}
		missing := len(c.recordsMissingOn(id, tp))
		missesFewer := func(member int32) bool { return len(c.recordsMissingOn(member, tp)) < missing }
		if slices.ContainsFunc(isr, missesFewer) {
			c.violations.addBreachOf(isrGainsOnlyInSync, "broker %d enters the ISR of %s, although it lacks records", id, tp)
		}
	}
}

// afterStep passes a response on to its client, and checks and records any other step that matters.
func (c *twinCluster) afterStep(step model.Step) {
	switch step := step.(type) {
	case *model.Reply:
		c.receive(step)
	case *model.Send:
		c.afterRequestToBroker(step.Request)
	case *model.Call:
		// A new controller learns from this listing which deletions go on. The others were cancelled.
		listsDeletions := step.Ops[0].Path == znode.DeleteTopicsPath
		if listsDeletions {
			c.forgetCancelledDeletions()
			c.forgetOvertakenDeletions()
		}
	case *model.Elect:
		c.unclean.recordElection(step)
	}
}

func (c *twinCluster) afterRequestToBroker(request model.ControlRequest) {
	switch request := request.(type) {
	case *model.UpdateMetadataRequest:
		c.erased.recordOffsetErasure(request)
	case *model.StopReplicaRequest:
		for _, entry := range request.Entries {
			isTopicDeletion := entry.Delete && entry.LeaderEpoch == model.EpochDuringDelete
			if isTopicDeletion {
				c.checkConsent(entry.Topic)
				c.recordLogErasure(entry.Topic)
			}
		}
	}
}

// checkConsent is called when kstate marks topic for deletion, or one of its logs is erased.
// If the operator requested that deletion during the
// pause, it must have taken a further keypress.
func (c *twinCluster) checkConsent(topic string) {
	if c.awaitsConsent(topic) {
		c.violations.addBreachOf(erasureNeedsConsent, "the logs of %s are deleted without a keypress", topic)
	}
}
