package audit

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

const maxNamedInReason = 12 // partitions that a reason names

// An Outage describes what would happen to a cluster if some of its brokers stopped together.
type Outage struct {
	Broker  int32   `json:"broker"` // the first of them
	Brokers []int32 `json:"brokers"`
	Safe    bool    `json:"safe"` // nothing of what follows happens
	// Reason says why it is not safe, or that nothing can change.
	Reason string `json:"reason"`
	// Assumed is what Safe rests on, and kstate was not told.
	Assumed string `json:"assumed,omitempty"`
	// Offline partitions lose their last leader, Refusing ones refuse producers with acks=all or
	// let them wait, and Lost ones elect a leader that was not in sync, or may be empty.
	Offline  []string `json:"offline"`
	Refusing []string `json:"under_min_isr"`
	Lost     []string `json:"records_lost"`
	// Clients is what that means to consumer groups and transactions, if Kafka's own topics are among them.
	Clients []string `json:"clients,omitempty"`
	// Never are those of them that have too few replicas on other brokers, so that waiting does not help.
	Never []string `json:"waiting_does_not_help,omitempty"`
	// Ignored partitions are or may be affected too, which the operator has accepted.
	Ignored []string `json:"ignored,omitempty"`
}

// IfDown predicts what would happen if the given brokers stopped. It simulates stopping them one by
// one on a copy of the cluster with its current controller. If the outcome can't be determined, the
// error is a *source.UnknownError.
func (a *Result) IfDown(ctx context.Context, brokers ...int32) (*Outage, error) {
	return a.judgeOutage(ctx, brokers, func(up []int32) (*whatif.Difference, error) { return stopOnCopy(ctx, a.Snapshot, a.Cluster, up) })
}

// judgeOutage decides whether it is safe to stop the given brokers. If it needs a simulation, it
// calls the given function with the brokers that are still up.
func (a *Result) judgeOutage(ctx context.Context, brokers []int32, stop func(up []int32) (*whatif.Difference, error)) (*Outage, error) {
	o := &Outage{Broker: brokers[0], Brokers: brokers, Offline: []string{}, Refusing: []string{}, Lost: []string{}}
	if a.Cluster.Pasted() {
		return a.ifDownInPaste(o)
	}
	if a.Cluster.View().KRaft && a.Cluster.Config().DualWrite {
		return a.ifDownInDualWrite(o)
	}
	up, err := a.liveAmong(brokers)
	switch {
	case err != nil:
		return nil, err
	case len(up) == 0 && len(brokers) == 1:
		o.Safe, o.Reason = true, fmt.Sprintf("broker %d is already down", brokers[0])
		return o, nil
	case len(up) == 0:
		o.Safe, o.Reason = true, "they are already down"
		return o, nil
	}
	if o.Reason = a.failoverObstacle(up); o.Reason != "" {
		return o, nil
	}
	if patience := a.checker.Patience(); patience.SuspendsJudgement() {
		const undecided = "cannot tell whether it is safe to stop %s: %s; try again in a few seconds"
		return nil, source.Unknown(fmt.Errorf(undecided, state.NameBrokers(brokers), patience))
	}
	d, err := stop(up)
	if err != nil {
		return nil, err
	}
	a.dropIgnored(o, d)
	unstable := a.dropUnstable(d, brokers)
	o.setVerdict(d)
	if whatif.QuerySettles(d.Losses, a.Cluster) {
		o.Reason += " (see kstate audit --ask-brokers)"
	}
	if o.Safe {
		a.onlyCandidate(o)
	} else if d.NoController == nil {
		a.noteClients(o, d)
		a.noteHopeless(o, d)
	}
	if !o.Safe {
		return o, nil
	}
	if unstable != nil {
		return nil, source.Unknown(fmt.Errorf("cannot tell whether it is safe to stop %s: %s; try again", state.NameBrokers(brokers), unstable))
	}
	a.noteExceptions(o)
	ask := "--ask-brokers, "
	if a.Cluster.BrokerAnswers().Asked() {
		ask = ""
	}
	stopOn := func(alt state.Alternative) (*whatif.Difference, error) {
		return stopOnCopy(ctx, alt.Snapshot, alt.Cluster, up)
	}
	if err := cmp.Or(a.unseen(brokers), a.lossIfAssumedWrong(o, stopOn), o.assume(d.Unsure, ask)); err != nil {
		return nil, source.Unknown(err)
	}
	return o, nil
}

// noteExceptions extends o.Reason to mention the partitions that a verdict of "safe" doesn't cover.
// These are the partitions that are ignored or already below min.insync.replicas.
func (a *Result) noteExceptions(o *Outage) {
	if len(o.Ignored) > 0 {
		o.Reason = "apart from " + model.FirstOf(o.Ignored, maxNamedInReason, ", ") + ", " + o.Reason
	}
	if n := a.Cluster.Health().UnderMinISR; n > 0 {
		o.Reason += fmt.Sprintf(", except for %s already below the minimum", model.Plural(n, "partition"))
	}
}

// dropUnstable removes partitions from d.Offline and d.Refusing if their znodes changed on every
// read, which makes their results unreliable. It returns the paths of the changing znodes that
// could affect whether the brokers can safely stop.
func (a *Result) dropUnstable(d *whatif.Difference, brokers []int32) state.UnstablePaths {
	unstable := a.Cluster.UnstablePaths().Only(func(ref model.ZnodeRef) bool {
		p := a.Cluster.View().Partition(ref.TopicPartition())
		if ref.Kind == model.TopicZnode || p == nil || p.Assignment == nil {
			return a.Cluster.View().KnowsTopic(ref.Topic) && !a.Cluster.View().IsQueued(ref.Topic)
		}
		return len(model.Without(brokers, slices.Concat(p.Assignment.Replicas, p.ISR()))) < len(brokers)
	})
	d.Offline = slices.DeleteFunc(d.Offline, unstable.Partition)
	d.Refusing = slices.DeleteFunc(d.Refusing, unstable.Partition)
	return unstable
}

func stopOnCopy(ctx context.Context, snap *state.Snapshot, whole *state.Cluster, brokers []int32) (*whatif.Difference, error) {
	now, err := copyForStop(ctx, snap, whole, brokers)
	if err != nil {
		return nil, err
	}
	defer now.Close()
	after := now.Fork()
	defer after.Close()
	defer after.CountSteps(ctx, "stopping "+state.NameBrokers(brokers)+" on a copy").End()
	if err := after.Change(stopSteps(whole, brokers)...); err != nil {
		return nil, err
	}
	return whatif.Compare(now, after), nil
}

// copyForStop returns a copy of the cluster on which to simulate stopping brokers. It omits topics
// that couldn't be read, which doesn't affect the result for the others.
func copyForStop(ctx context.Context, snap *state.Snapshot, whole *state.Cluster, brokers []int32) (*whatif.Copy, error) {
	if known := whole.Coverage(); known.CheckFacts(state.States) != nil {
		snap = snap.OnlyTopics(func(topic string) bool { return known.CheckTopicFacts(topic, state.States) == nil })
	}
	now, err := whatif.AdoptFor(ctx, whatif.OnBrokers(brokers), snap, whole)
	if err != nil {
		return nil, source.Unknown(fmt.Errorf("the controller cannot be copied, so kstate can't predict what it would do: %w", err))
	}
	return now, nil
}

func stopSteps(whole *state.Cluster, brokers []int32) (steps []model.Change) {
	for _, id := range brokers {
		steps = append(steps, model.Change{Do: "broker_down", Broker: id})
	}
	if slices.Contains(brokers, whole.Controller().ID) {
		steps = append(steps, model.Change{Do: "delete", Path: model.ControllerPath}) // another one takes over
	}
	return steps
}

// lossIfAssumedWrong returns an error if stopping the brokers could lose records, depending on a
// setting whose value is unknown. The caller has established that every online partition keeps a
// leader unless it is ignored, so only an offline or ignored partition can have an unclean election.
func (a *Result) lossIfAssumedWrong(o *Outage, stopOn func(state.Alternative) (*whatif.Difference, error)) error {
	if a.Cluster.Health().Offline == 0 && len(o.Ignored) == 0 {
		return nil
	}
	for _, alt := range state.Alternatives(a.Snapshot, a.Cluster) {
		d, err := stopOn(alt)
		if err != nil {
			return err
		}
		if len(d.Lost) > 0 {
			return fmt.Errorf("cannot tell whether it is safe to stop %s: %s would lose records unless %s",
				state.NameBrokers(o.Brokers), model.FirstOf(d.Lost, maxNamedInReason, ", "), alt.Assumption)
		}
	}
	return nil
}

// noteClients adds to o how consumer groups and transactions would be affected if the outage hits
// partitions of Kafka's internal topics.
func (a *Result) noteClients(o *Outage, d *whatif.Difference) {
	for _, topic := range []string{model.GroupMetadataTopic, model.TransactionStateTopic} {
		inTopic := func(tp model.TopicPartition) bool { return tp.Topic == topic }
		if n := len(filter(slices.Concat(d.Offline, d.Refusing), inTopic)); n > 0 {
			o.Clients = append(o.Clients, rules.IfUnwritable(a.Cluster.View().Topic(topic), n))
		}
		if slices.ContainsFunc(d.Lost, inTopic) {
			o.Clients = append(o.Clients, rules.IfDamaged(topic))
		}
	}
	for _, effect := range o.Clients {
		o.Reason += "; " + effect
	}
}

// ifDownInPaste implements IfDown for pasted output, using only the ISRs. Pasted output can prove
// that stopping brokers is unsafe, but never that it is safe.
func (a *Result) ifDownInPaste(o *Outage) (*Outage, error) {
	d := stopByISR(a.Cluster, o.Brokers)
	a.dropIgnored(o, d)
	if o.setVerdict(d); o.Safe {
		return nil, source.Unknown(fmt.Errorf("cannot tell whether it is safe to stop %s: the paste shows no obstacle, but it omits the controller and any other topics. Pass --zookeeper", state.NameBrokers(o.Brokers)))
	}
	if a.Cluster.CheckFacts(state.Assignments) == nil {
		a.noteClients(o, d)
	}
	a.noteHopeless(o, d)
	return o, nil
}

// tooFew reports whether tp would reject acks=all writes if only the replicas in isr were in sync.
func (a *Result) tooFew(minISR *state.MinISR, tp model.TopicPartition, isr []int32) bool {
	return minISR.TakesWritesWith(a.Cluster.View(), tp, isr).Obstacle == state.TooFewInSync
}

// liveAmong returns the subset of brokers that are up. It returns an error if a broker doesn't exist or
// its status is unknown.
func (a *Result) liveAmong(brokers []int32) (up []int32, err error) {
	if missing := a.Cluster.CheckFacts(state.ZooKeeperMode); missing != nil {
		return nil, source.Unknown(missing)
	}
	for _, id := range brokers {
		switch see := a.Cluster.Lookup(model.BrokerIDPath(id)); {
		case see.Err != "":
			return nil, source.Unknown(fmt.Errorf("kstate can't tell whether broker %d is up: %s", id, see.Err))
		case see.Exists:
			up = append(up, id)
		case a.Cluster.View().Hosts(id) == 0:
			if missing := a.Cluster.CheckFacts(state.Assignments); missing != nil {
				return nil, fmt.Errorf("broker %d is not up, and kstate can't tell whether it has replicas: %w", id, missing)
			}
			return nil, source.Tag(source.ErrNotFound, fmt.Errorf("there is no broker %d", id))
		}
	}
	return up, nil
}

// noteHopeless records in o the partitions for which stopping the brokers will never be safe, even
// with all replicas in sync. Without this warning, a script might wait forever for a safe verdict.
func (a *Result) noteHopeless(o *Outage, d *whatif.Difference) {
	v, minISR := a.Cluster.View(), a.Cluster.MinISR()
	var alone, few []string
	for _, tp := range slices.Concat(d.Offline, d.Refusing) {
		switch left := model.Without(v.Assignment(tp).Target(), o.Brokers); {
		case len(left) == 0:
			alone = append(alone, tp.String())
		case a.tooFew(minISR, tp, left):
			few = append(few, tp.String())
		}
	}
	o.Never = append(alone, few...)
	switch {
	case len(alone) > 0:
		o.Reason += ". Waiting will not help: no other broker has a replica of " + model.FirstOf(alone, maxNamedInReason, ", ")
	case len(few) > 0:
		o.Reason += fmt.Sprintf(". Waiting will not help: "+
			"the other brokers have fewer replicas than %s for %s", config.MinISR, model.FirstOf(few, maxNamedInReason, ", "))
	}
}

// assume handles partitions whose min.insync.replicas is unknown. If each would keep at least two
// in-sync replicas, it assumes that this is enough and says so in o.Reason. Otherwise it returns an
// error, because most clusters require two. The string argument is the flag that the error suggests
// for querying the brokers, or "" if querying wouldn't help.
func (o *Outage) assume(unsure []whatif.Shrunk, ask string) error {
	if len(unsure) == 0 {
		return nil
	}
	fewest := slices.MinFunc(unsure, func(a, b whatif.Shrunk) int { return a.InSync - b.InSync })
	if fewest.InSync > 1 {
		o.Assumed = state.EnoughInSync(fewest.InSync, fewest.Missing).String()
		o.Reason += ", assuming " + o.Assumed
		return nil
	}
	var alone []model.TopicPartition
	for _, p := range unsure {
		if p.InSync == 1 {
			alone = append(alone, p.TopicPartition)
		}
	}
	why := fmt.Sprintf("ZooKeeper does not show %s. Pass %s--properties or", config.MinISR, ask)
	if path := fewest.Missing.Path; path != "" {
		why = fmt.Sprintf("%s, which may set %s, cannot be read. Pass", path, config.MinISR)
		if ask != "" {
			why += " " + ask + "or"
		}
	}
	return fmt.Errorf("cannot tell whether it is safe to stop %s: %s would be left with one replica in sync (%s), and %s --override %s=N",
		state.NameBrokers(o.Brokers), model.Plural(len(alone), "partition"), model.FirstOf(alone, maxNamedInReason, ", "), why, config.MinISR)
}

// onlyCandidate marks o as unsafe if its brokers are the only live in-sync replicas of some offline
// partition.
func (a *Result) onlyCandidate(o *Outage) {
	v := a.Cluster.View()
	for t := range v.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || v.IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if p.State != model.OfflinePartition {
				continue
			}
			live := slices.DeleteFunc(slices.Clone(p.Leadership.ISR), func(id int32) bool { return !v.IsLive(id) })
			if len(live) > 0 && len(model.Without(live, o.Brokers)) == 0 && !a.recordIfIgnored(o, rules.OfflinePartition, model.TP(t.Name, n)) {
				o.Offline = append(o.Offline, model.TP(t.Name, n).String())
			}
		}
	}
	if len(o.Offline) > 0 {
		o.Safe, o.Reason = false, "only "+state.NameBrokers(o.Brokers)+" can lead these leaderless partitions: "+model.FirstOf(o.Offline, maxNamedInReason, ", ")
	}
}

// unseen returns an error if kstate lacks the information to confirm that stopping the brokers is
// safe, such as whether the remaining brokers can take over.
func (a *Result) unseen(brokers []int32) error {
	for _, id := range model.Without(a.Cluster.View().Live(), brokers) {
		if why := a.Cluster.MayLead(id).Objection(); why != "" {
			return fmt.Errorf("kstate can't tell whether broker %d can take over: %s", id, why)
		}
	}
	for _, f := range a.Findings {
		if rules.KindOf(&f) == rules.BrokerZnodePersistent && !slices.Contains(brokers, *f.Broker) {
			return fmt.Errorf("kstate can't tell whether broker %d is up: its registration is not tied to a session", *f.Broker)
		}
	}
	if err := a.unprovenFailover(brokers); err != nil {
		return fmt.Errorf("cannot tell whether it is safe to stop %s: %w", state.NameBrokers(brokers), err)
	}
	return a.unread(brokers, state.AllFacts)
}

// unread returns an error if any of the required facts couldn't be read. It also returns one if
// min.insync.replicas is unknown because the broker configs are unreadable.
func (a *Result) unread(brokers []int32, needs state.Facts) error {
	// Every secured cluster hides all of /config/brokers. There, a value that was given is worth an assumption.
	_, given := a.Cluster.Config().Settings.MinISR()
	if missing := a.Cluster.CheckFacts(state.BrokerSettings); missing != nil && (!given || missing.Path != model.ConfigBrokersPath) {
		return fmt.Errorf("cannot tell whether it is safe to stop %s, because %s is unknown: %w", state.NameBrokers(brokers), config.MinISR, missing)
	}
	if missing := a.Cluster.CheckFacts(needs); missing != nil {
		return fmt.Errorf("cannot tell whether it is safe to stop %s: %w", state.NameBrokers(brokers), missing)
	}
	return nil
}

// unprovenFailover returns an error if there are signs that new leaders wouldn't be elected or
// wouldn't be notified. A simulation can't show either problem, because its controller always works
// and its brokers always respond.
func (a *Result) unprovenFailover(brokers []int32) error {
	backlog := a.Cluster.Backlog()
	if task, found := backlog.ControllerInDoubt(); found {
		return fmt.Errorf("the controller has not %s, so it may have stopped. See kstate why controller", task)
	}
	if f := rules.First(a.Findings, rules.ISRMemberDown); f != nil && a.Cluster.Timing().Now != 0 {
		return fmt.Errorf("%s. Try again; if this persists, see kstate why controller", f.Text)
	}
	for _, task := range backlog.Tasks(state.Blocked) {
		if others := model.Without(task.Undeleted, brokers); len(others) > 0 {
			return fmt.Errorf("broker %d has not deleted its logs for %s, so it may not be hearing from the controller",
				others[0], model.Printable(task.Topic))
		}
	}
	return nil
}

// failoverObstacle returns the reason why the cluster wouldn't fail over properly if the given live
// brokers stopped, regardless of their partitions. It returns "" if there is none.
func (a *Result) failoverObstacle(brokers []int32) string {
	stops := func(id int32) bool { return slices.Contains(brokers, id) }
	if f := rules.First(a.Findings, rules.ControllerOutOfAction...); f != nil {
		why := "no new leaders would be elected, because " + f.Text
		switch {
		case !f.Is(rules.ControllerNotDraining, rules.ControllerZnodeEdited):
		case a.checker.MayMoveController():
			why += ". Run kstate controller move first"
		default:
			why += ". See kstate why controller"
		}
		return why
	}
	for _, f := range a.Findings {
		if rules.KindOf(&f) == rules.BrokerZnodePersistent && stops(*f.Broker) {
			return "the controller wouldn't notice, because " + f.Text
		}
	}
	for _, f := range a.Findings {
		if f.Is(rules.BrokerOutOfAction...) && !stops(*f.Broker) {
			return "another broker is already in trouble: " + f.Text
		}
		if f.Is(rules.FollowerNotFetching, rules.ISRNotExpanding) && connectionRemains(f.Brokers, brokers) {
			return "the brokers that would take over are not replicating properly: " + f.Text
		}
	}
	for _, f := range a.Findings {
		if f.Is(rules.StateDiffers, rules.HighWatermarkStuck, rules.LeaderNotServing) && (f.Broker == nil || !stops(*f.Broker)) {
			return "ZooKeeper does not show which replicas are in sync: " + f.Text
		}
	}
	if len(model.Without(a.Cluster.View().LiveOrShuttingDown(), brokers)) == 0 {
		return "no other broker is up"
	}
	if f := rules.First(a.Findings, rules.HarmByNextController...); f != nil && stops(a.Cluster.Controller().ID) {
		return "the resulting controller failover would do harm: " + f.Text
	}
	return ""
}

// connectionRemains reports whether a connection between brokers would remain after the stopped
// brokers shut down. The first slice lists the connection's endpoints. The first endpoint must keep
// running, and so must at least one of the others, if there are any.
func connectionRemains(ends, stopped []int32) bool {
	left := model.Without(ends, stopped)
	return slices.Contains(left, ends[0]) && len(left) >= min(len(ends), 2)
}

func (o *Outage) setVerdict(d *whatif.Difference) {
	o.Offline, o.Refusing, o.Lost = append(o.Offline, whatif.Names(d.Offline)...), append(o.Refusing, whatif.Names(d.Refusing)...), append(o.Lost, whatif.Names(d.Lost)...)
	some := func(list []string, would string) string {
		return fmt.Sprintf("%s would %s: %s", model.Plural(len(list), "partition"), would, model.FirstOf(list, maxNamedInReason, ", "))
	}
	switch {
	case d.NoController != nil:
		o.Reason = "no other broker could become the controller: " + d.NoController.Error()
	case len(d.Lost) > 0:
		o.Reason = some(o.Lost, "lose records") + whatif.Condition(d.Losses)
	case len(d.Guessed) > 0:
		o.Reason = fmt.Sprintf("%s could get a leader that is missing records, because ZooKeeper has lost the ISR for %s. See kstate audit",
			model.Plural(len(d.Guessed), "partition"), model.FirstOf(d.Guessed, maxNamedInReason, ", "))
	case len(d.Offline) > 0:
		o.Reason = some(o.Offline, "go offline")
	case len(d.Refusing) > 0:
		o.Reason = some(o.Refusing, "reject acks=all writes")
	default:
		o.Safe, o.Reason = true, "every online partition will keep a leader and enough in-sync replicas"
	}
}
