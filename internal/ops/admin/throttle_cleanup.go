package admin

import (
	"errors"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
)

// A throttle that outlives its reassignment slows every follower that later falls behind. A command that sees its
// reassignments end, or cancels them, therefore removes their entries. Its plan says so. The exact writes are planned
// only then, because the configs may have changed, and a failure there never undoes or blocks the change itself.

// A CleanUp says what has become of the throttle of an operation's reassignments.
type CleanUp struct {
	Removed string   // describes what kstate has removed; empty if nothing
	Err     error    // why it could not remove more
	Left    []string // the topics that are still throttled, and will need the operator once their moves have ended
}

// CleanUp returns what has become of the throttle. It is complete once Run has returned.
func (c *Operation) CleanUp() CleanUp { return c.cleanUp }

// planCleanUp announces the removal of the throttle of the plan's partitions, which is in the given topics.
func (d *draft) planCleanUp(topics []string) {
	d.plan.throttle.topics = topics
	d.plan.throttle.cleansUp = true
	d.plan.Outcome += " Afterwards, kstate will remove their throttle."
}

// planCleanUpIfThrottled is for a plan that sets no throttle, but whose partitions may have one. It can't fail.
func (d *draft) planCleanUpIfThrottled() {
	if d.plan.batches != nil {
		return
	}

	topics := d.topicsListing(d.plan.reassignment.partitions)
	switch {
	case len(topics) == 0:
	case UnderWay(&d.plan.Plan): // nobody is asked to confirm it
		d.plan.throttle.topics = topics
	default:
		d.planCleanUp(topics)
	}
}

// topicsListing returns the topics whose throttle names one of the partitions, as far as their configs can be read.
func (d *draft) topicsListing(partitions []model.TopicPartition) (topics []string) {
	configs := d.readConfigs(topicsOf(partitions), nil)
	for _, edit := range configs.RemovePartitions(partitions, nil) {
		topics = append(topics, edit.Name)
	}
	return topics
}

// leftoverTopics returns the topics that, after the edits, name a partition which is not being reassigned.
func leftoverTopics(configs *configZnodes, edits []throttle.Edit, running throttle.Moves) []string {
	busyTopics := setOf(running.Topics())
	return slices.DeleteFunc(configs.ThrottledAfter(edits), func(topic string) bool {
		return busyTopics[topic] || configs.Topics[topic].ListsAll()
	})
}

// settleThrottle fills in c.cleanUp. If the operation's reassignments are over, it first removes their throttle,
// provided that the plan says so.
func (c *Operation) settleThrottle(areOver bool) {
	p := c.plan
	switch {
	case !areOver || c.admin.Ctx.Err() != nil:
		c.cleanUp.Left = p.throttle.topics
	case p.throttle.cleansUp:
		c.cleanUp = c.removeThrottle()
	default: // somebody may have set one meanwhile
		d := &draft{planner: c.admin.Planner, plan: p}
		c.cleanUp.Left = d.topicsListing(p.reassignment.partitions)
	}
}

// removeThrottle removes the throttle of those of the operation's partitions that are not being reassigned.
func (c *Operation) removeThrottle() CleanUp {
	const attempts = 3 // another command may be cleaning up at the same moment

	var err error
	for range attempts {
		var result CleanUp
		if result, err = c.tryRemovingThrottle(); err == nil {
			return result
		}
		if failure, ok := errors.AsType[*WriteError](err); !ok || failure.Code != model.CodeBadVersion {
			break
		}
	}
	return CleanUp{Err: err, Left: c.plan.throttle.topics}
}

func (c *Operation) tryRemovingThrottle() (CleanUp, error) {
	a := c.admin
	if err := catchUp(a.Ctx, a.Conn); err != nil {
		return CleanUp{}, err
	}

	partitions := c.plan.reassignment.partitions
	d := a.Planner.newDraft("remove the throttle after: "+c.plan.What, "")
	d.plan.Number = c.plan.Number
	configs := d.readAllConfigs()
	running := d.surveyMoves()
	d.checkConfigsUsable(configs, topicConfigPaths(c.plan.throttle.topics))

	edits := configs.RemovePartitions(partitions, running)
	edits = append(edits, d.rateRemovals(configs, edits)...)
	d.planEdits(configs, edits)
	if d.err != nil {
		return CleanUp{}, d.err
	}
	if why := d.plan.Refused(); why != "" {
		return CleanUp{}, errors.New(why)
	}
	if _, err := a.writeThrottle(a.Ctx, d.plan); err != nil {
		return CleanUp{}, err
	}

	// The controller may have rejected only some of a cancellation, or accepted only some of a request.
	hasEnded := func(tp model.TopicPartition) bool { return !running.Has(tp) }
	stillMoving := slices.DeleteFunc(slices.Clone(partitions), hasEnded)
	left := slices.Concat(topicsOf(stillMoving), leftoverTopics(configs, edits, running))
	slices.Sort(left)
	return CleanUp{Removed: describeRemoved(edits), Left: left}, nil
}
