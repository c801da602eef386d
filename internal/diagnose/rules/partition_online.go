package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// remarks are what is wrong with a partition that is available.
func (e *explainer) remarks(tp model.TopicPartition, p *model.Partition) {
	if e.view.IsQueued(tp.Topic) {
		e.Causes = append(e.Causes, e.topicDeleting(tp.Topic))
	}
	if leader := p.Leader(); !e.view.IsReplicaOnline(leader, tp, false) {
		e.Causes = append(e.Causes, model.Cause{What: state.LeaderNotLive, Evidence: e.offlineReplicas(tp, []int32{leader}),
			Subject: fmt.Sprintf("its leader, broker %d, is offline, and the controller has not replaced it yet", leader)})
	}
	found := e.Problems
	if e.view.IsQueued(tp.Topic) { // audit says nothing of it, but whoever asks wants to know
		found = e.ofDoomed(tp, p)
	}
	e.addCausesOf(found, UnderMinISR, LeaderRecovering) // refused and lost records come first
	e.addCausesOf(found)
}

// whyBehind says what keeps the replicas of a partition out of sync.
func (c *Checker) whyBehind(tp model.TopicPartition, p *model.Partition) (blockedBy []string, evidence []model.Evidence) {
	blockedBy, evidence = c.outages(tp, outOfSync(p))
	for _, id := range c.catchingUp(tp, p) {
		if why, _ := c.hindrance(tp, p, id); why != nil {
			blockedBy, evidence = append(blockedBy, why.BlockedBy...), append(evidence, why.Evidence...)
		}
	}
	return blockedBy, evidence
}

func (c *Checker) explainNotPreferred(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	head := p.Assignment.Replicas[0]
	x.Subject = fmt.Sprintf("broker %d is preferred", head)
	if why := c.notElectable(tp); why != "" {
		x.Subject += ", which cannot be elected: " + why
		x.Resumes = advise(fmt.Sprintf("when broker %d is in sync, run a preferred election", head))
		if c.outOfAction(head) != "" || c.flapRoot(tp, head) != "" {
			x.Resumes = c.hints(seeBroker(head))
		}
	} else {
		switch auto := c.balancer(); {
		case auto.paused || auto.perhapsPaused:
			x.Subject += "; " + c.pausedBalancer(auto).Subject
		case auto.on:
			x.Resumes = c.hints(wait("wait for automatic balancing"))
		}
	}
}

// notElectable says why a preferred election would not elect the preferred replica;
// empty if it would.
func (c *Checker) notElectable(tp model.TopicPartition) string {
	if p := c.view.Partition(tp); c.view.KRaft && !c.view.IsLive(p.Assignment.Replicas[0]) {
		return fmt.Sprintf("broker %d is not in sync", p.Assignment.Replicas[0])
	}
	if why := c.objection(tp, c.view.Assignment(tp).Replicas[0]); why != "" {
		return why
	}
	if id := c.view.Assignment(tp).Replicas[0]; c.flapRoot(tp, id) != "" {
		return fmt.Sprintf("broker %d is flapping", id)
	}
	return c.preview(tp, model.PreferredStrategy).Why
}
