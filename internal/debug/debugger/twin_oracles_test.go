package debugger_test

import (
	"fmt"
	"maps"
	"slices"

	"kstate/model"
)

// This file has the oracles that watch a whole round of the twin test (see twin_test.go). They report what a
// controller must never do, whatever happens to the other twin. twin_planted_test.go recognizes each oracle
// by the text of its violation.
//
// A marker is the znode that requests a topic's deletion. A stepped deletion is one that the operator has
// requested during a pause. It may erase logs only with the operator's consent.

// oracleState is what the oracles remember about a twinCluster.
type oracleState struct {
	violations []string

	// Unclean elections.
	uncleanRequested bool                                    // a client has requested one
	uncleanEnabled   bool                                    // a config has enabled them since the pause began
	uncleanChoices   map[model.TopicPartition]model.Strategy // the ones that a controller has decided on
	uncleanElections map[model.TopicPartition]model.Strategy // the ones that it has also written

	// What the operator has requested and allowed.
	operatorDeletions []string         // the topics whose deletion the operator has requested
	awaitingConsent   map[string]int64 // the czxid of each stepped deletion's marker, by topic
	steppingErasure   bool             // the command being executed is a step that may erase logs
	operatorAbandoned bool             // the operator has tried to abandon a request, anybody's

	// What deletions have destroyed, under any controller.
	erasures          map[string]erasure // by each topic's pending deletion
	erasedTopicCzxids map[string]int64   // the czxid of each topic that has had a log erased
	markersListedIn   int32              // the version of /controller_epoch when the markers were last listed
}

// An erasure says which of a topic's data the brokers have been told to erase.
type erasure struct{ offsets, logs bool }

func newOracleState() oracleState {
	return oracleState{
		uncleanChoices:    map[model.TopicPartition]model.Strategy{},
		uncleanElections:  map[model.TopicPartition]model.Strategy{},
		awaitingConsent:   map[string]int64{},
		erasures:          map[string]erasure{},
		erasedTopicCzxids: map[string]int64{},
	}
}

// violationf records a violation, unless it repeats the previous one.
func (s *oracleState) violationf(format string, args ...any) {
	s.violations = slices.Compact(append(s.violations, fmt.Sprintf(format, args...)))
}

// checkStateWrites checks the leaders and ISRs that a controller is about to write against the cluster as it
// is now. Comparing the twins isn't enough, because the crashed twin's controller acts before the changes.
func (c *twinCluster) checkStateWrites(call *model.Call) {
	for _, op := range call.Ops {
		if !isStateWrite(op) {
			continue
		}
		ref := model.ParsePath(op.Path)
		tp := ref.TopicPartition()
		current := c.state(tp)
		if current == nil || current.PartitionEpoch != op.Version {
			continue // ZooKeeper will reject the write
		}

		next, _, _ := model.DecodePartitionState(op.Path, op.Data)
		added := model.Without(next.ISR, current.ISR)
		replacesWholeISR := slices.Equal(added, next.ISR)
		if _, isUnclean := c.uncleanChoices[tp]; isUnclean && replacesWholeISR {
			c.checkUncleanElection(tp, current.ISR)
		} else {
			c.checkISRExpansion(tp, added, current.ISR)
		}
	}
}

func isStateWrite(op model.Op) bool {
	return op.Kind == model.OpSet && model.ParsePath(op.Path).Kind == model.PartitionStateZnode
}

// checkUncleanElection checks that an unclean election is needed and, if it is automatic, that it is allowed.
func (c *twinCluster) checkUncleanElection(tp model.TopicPartition, isr []int32) {
	strategy := c.uncleanChoices[tp]
	c.uncleanElections[tp] = strategy

	canLead := func(id int32) bool { return c.isHealthy(id) && !c.brokers[id].stopping }
	if slices.ContainsFunc(isr, canLead) {
		c.violationf("%s has an unclean election, although a broker of the ISR %v is up", tp, isr)
	}
	if strategy == model.OfflineStrategy && !c.allowsUnclean(tp.Topic) {
		c.violationf("%s has an unclean election, although that is forbidden", tp)
	}
}

// checkISRExpansion checks that no added broker lacks more records than a current member of the ISR.
func (c *twinCluster) checkISRExpansion(tp model.TopicPartition, added, isr []int32) {
	for _, id := range added {
		if c.brokers[id].lostSession {
			continue // the controller has yet to remove it again, which comparing the twins will verify
		}
		missing := len(c.recordsMissingOn(id, tp))
		hasMoreRecords := func(member int32) bool { return len(c.recordsMissingOn(member, tp)) < missing }
		if slices.ContainsFunc(isr, hasMoreRecords) {
			c.violationf("broker %d enters the ISR of %s, although it lacks records", id, tp)
		}
	}
}

// checkLogErasure records which topics' logs a request erases, and checks that the operator has consented.
func (c *twinCluster) checkLogErasure(request *model.StopReplicaRequest) {
	for _, entry := range request.Entries {
		isTopicDeletion := entry.Delete && entry.LeaderEpoch == model.EpochDuringDelete
		if !isTopicDeletion {
			continue
		}
		topic := entry.Topic
		marker, isStepped := c.awaitingConsent[topic]
		needsConsent := isStepped && marker == c.czxid(model.DeleteTopicPath(topic))
		if needsConsent && !c.steppingErasure {
			c.violationf("the logs of %s are deleted without a keypress", topic)
		}

		delete(c.awaitingConsent, topic)
		c.erasures[topic] = erasure{offsets: true, logs: true}
		c.erasedTopicCzxids[topic] = c.czxid(model.TopicPath(topic))
	}
}

// trackOffsetErasure records the topics that a request announces as deleted, which erases their offsets.
func (c *twinCluster) trackOffsetErasure(request *model.UpdateMetadataRequest) {
	for _, entry := range request.Entries {
		if entry.Leadership.Leader == model.LeaderDuringDelete {
			erased := c.erasures[entry.Topic]
			erased.offsets = true
			c.erasures[entry.Topic] = erased
		}
	}
}

// forgetCancelledDeletions is called when a controller lists the markers. The first time that it does so in
// its epoch, any deletion without a marker is over.
func (c *twinCluster) forgetCancelledDeletions() {
	epochVersion := c.znode(model.ControllerEpochPath).Stat.Version
	if epochVersion == c.markersListedIn {
		return
	}
	c.markersListedIn = epochVersion
	maps.DeleteFunc(c.erasures, func(topic string, _ erasure) bool { return !c.isMarkedForDeletion(topic) })
}
