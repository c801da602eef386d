package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// Safeguard is what has to be done before and after an advice, so that it does less harm. The judge asks
// for one when it has seen the harm on a copy, and keeps it if that is less then. The zero value adds nothing.
type Safeguard struct{ before, after []advice }

// IsZero tells whether it adds nothing.
func (s Safeguard) IsZero() bool { return s.before == nil && s.after == nil }

// Within puts another safeguard around this one.
func (s Safeguard) Within(outer Safeguard) Safeguard {
	return Safeguard{slices.Concat(outer.before, s.before), slices.Concat(s.after, outer.after)}
}

// Around is the advice with the safeguard. A broker that has been started before is not started again.
func (s Safeguard) Around(a model.Advice) model.Advice {
	if s.IsZero() {
		return a
	}
	out := oldThen(slices.Concat(s.before, []advice{a}, s.after)...)
	up := map[int32]bool{}
	out.Steps = slices.DeleteFunc(out.Steps, func(step model.Change) bool {
		again := step.Do == "broker_up" && up[step.Broker]
		if step.Do == "broker_up" || step.Do == "broker_down" {
			up[step.Broker] = step.Do == "broker_up"
		}
		return again
	})
	return out
}

// CancelFirst keeps topics whose deletion would go on.
func (c *Checker) CancelFirst(topics []string) (s Safeguard) {
	if len(topics) > 0 && c.hasSuccessor() {
		s.before = []advice{c.oldCancelDeletion(topics...)}
	}
	return s
}

// StartFirst starts those of the brokers that are down, so that their records count in an election.
func (c *Checker) StartFirst(ids []int32) (s Safeguard) {
	if down := c.downOf(ids); len(down) > 0 {
		s.before = []advice{startAll(down)}
	}
	return s
}

func (c *Checker) downOf(ids []int32) []int32 {
	return slices.DeleteFunc(slices.Sorted(slices.Values(model.Distinct(ids))), c.view.IsLiveOrShuttingDown)
}

// CatchUpFirst brings the replicas of partitions back in sync, where they take writes now.
func (c *Checker) CatchUpFirst(list []model.TopicPartition) (s Safeguard) {
	var behind []int32
	for _, tp := range list {
		if p := c.view.Partition(tp); p != nil && p.Assignment != nil && p.State == model.OnlinePartition {
			behind = append(behind, outOfSync(p)...)
		}
	}
	down := c.downOf(behind)
	if len(down) > 0 {
		s.before = []advice{startAll(down)}
		s.before[0].Do += " and wait until " + map[bool]string{true: "it is", false: "they are"}[len(down) == 1] + " in sync"
	}
	if up := model.Without(model.Distinct(behind), down); len(up) > 0 {
		s.before = append(s.before, tryKind(AwaitReplica, "wait until "+brokers(up)+" "+is(len(up))+" in sync", stepsFor("catch_up", up)...))
	}
	return s
}

// LeadersFirst gives other leaders to the partitions that a broker would lead as soon as it starts.
func (c *Checker) LeadersFirst(id int32) (s Safeguard) {
	var start []int32
	var unclean []model.TopicPartition
	overdue := false // the controller could have elected a replica in sync
	for _, tp := range c.lastCopies()[id] {
		if c.oldInSyncIsUp(tp) {
			overdue = true
			continue
		}
		p := c.view.Partition(tp)
		if inSync := model.Without(c.returning(p), []int32{id}); len(inSync) > 0 && !slices.ContainsFunc(inSync, c.view.IsLive) {
			start = append(start, inSync[0])
			continue
		}
		if others := model.Without(p.Assignment.Replicas, []int32{id}); !slices.ContainsFunc(others, c.view.IsLive) {
			start = append(start, others[0])
		}
		unclean = append(unclean, tp)
	}
	if s = c.StartFirst(start); overdue {
		s.before = append(s.before, oldMoveController())
	}
	if unclean != nil {
		s.before = append(s.before, c.electAllUnclean(unclean))
	}
	return s
}

// findLastCopies lists, for each broker that is down, the offline partitions that it would lead as soon as it
// starts, and of which other brokers have records too.
func (c *Checker) findLastCopies() map[int32][]model.TopicPartition {
	out := map[int32][]model.TopicPartition{}
	for t := range c.view.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || c.view.IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Leadership == nil || p.State != model.OfflinePartition || len(model.Distinct(p.Assignment.Replicas)) < 2 {
				continue
			}
			for _, id := range c.downOf(c.returning(p)) {
				out[id] = append(out[id], model.TP(t.Name, n))
			}
		}
	}
	return out
}

// RestartAfter makes brokers forget the leader epochs that they have in memory.
func RestartAfter(ids []int32) (s Safeguard) {
	if len(ids) == 0 {
		return s
	}
	ids = slices.Sorted(slices.Values(model.Distinct(ids)))
	a := tryKind(RestartBroker, "restart "+oldInTurn(ids)+", to clear the old leader epoch")
	for _, id := range ids {
		a.Steps = append(a.Steps, model.Change{Do: "broker_down", Broker: id}, model.Change{Do: "broker_up", Broker: id})
	}
	a.Caveat = "ZooKeeper no longer shows who was in sync: records that the new leader lacks are lost"
	return Safeguard{after: []advice{a}}
}

func oldInTurn(ids []int32) string {
	if len(ids) == 1 {
		return brokers(ids)
	}
	return brokers(ids) + " one after the other"
}

// IfDisksKept adds the condition to an advice that starts a broker which would lead with whatever is on its
// disk: if that is empty, the other replicas cut their logs to nothing. otherwise is what to do then, and nil
// if there is no such broker, or several.
func (c *Checker) IfDisksKept(a model.Advice) (conditional model.Advice, otherwise *model.Advice) {
	var started []int32
	for _, step := range a.Steps {
		if step.Do == "broker_up" {
			started = append(started, step.Broker)
		}
	}
	started = c.downOf(started)
	leading := slices.DeleteFunc(slices.Clone(started), func(id int32) bool { return c.lastCopies()[id] == nil })
	switch {
	case len(leading) == 0 || a.If != "":
		return a, nil
	case len(started) > 1:
		if a.Kind == StartBroker && a.Order == nil {
			a.Do = "start them"
		}
		a = when("if "+brokers(started)+" still have their data", a)
	case len(a.Steps) == 1:
		a.Do += " if it still has its data"
	default:
		a = when(fmt.Sprintf("if broker %d still has its data", started[0]), a)
	}
	if len(leading) > 1 {
		a.Caveat = cmp.Or(a.Caveat, "for one that has lost its disk, see kstate why broker")
		return a, nil
	}
	return a, new(c.oldStartEmpty(leading[0]))
}

// WithPrerequisites puts before an advice what a real cluster needs for it, and a copy does not: no broker
// starts until the settings that stop it are gone. Advice that no copy can try gets a warning if it
// would end the last controller.
func (c *Checker) WithPrerequisites(a model.Advice) model.Advice {
	if a.Steps == nil && !c.hasSuccessor() && movesController(&a) {
		a.Caveat = strings.TrimSuffix("no other broker can become the controller now, so fix that first: see kstate why controller; "+a.Caveat, "; ")
	}
	if !slices.ContainsFunc(a.Steps, func(s model.Change) bool { return s.Do == "broker_up" }) {
		return a
	}
	fatal := c.stoppingBrokers()
	if len(fatal) == 0 {
		return a
	}
	first := tryKind(EditZnode, "")
	for i := range fatal {
		removal := c.causeOf(&fatal[i]).Resumes[0]
		first.Do, first.Steps = removal.Do, append(first.Steps, removal.Steps...)
	}
	if len(fatal) > 1 {
		first.Do = fmt.Sprintf("remove the settings of %d topics with which no broker starts (kstate audit lists them)", len(fatal))
	}
	return oldThen(first, a)
}

func movesController(a *model.Advice) bool {
	move := oldMoveController()
	for _, action := range a.Actions() {
		if action.Command == move.Command {
			return true
		}
	}
	return false
}
