package audit

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// A prediction that stopping brokers is safe can't be better than the information behind it. Each
// check in this file looks for one kind of missing information. Its error turns the answer "safe"
// into "cannot tell".

// unstablePathsFor returns the znodes that changed on every read, and that could affect whether the
// brokers can safely stop.
func (a *Result) unstablePathsFor(brokers []int32) state.UnstablePaths {
	v := a.Cluster.View()
	return a.Cluster.UnstablePaths().Only(func(ref znode.Ref) bool {
		p := v.Partition(ref.TopicPartition())
		replicasUnknown := ref.Kind == znode.TopicKind || p == nil || p.Assignment == nil
		if replicasUnknown {
			return v.KnowsTopic(ref.Topic) && !v.IsQueued(ref.Topic)
		}

		hosts := slices.Concat(p.Assignment.Replicas, p.ISR())
		return slices.ContainsFunc(brokers, func(id int32) bool { return slices.Contains(hosts, id) })
	})
}

// dropUnstable removes the partitions with unstable znodes from effects.Offline and
// effects.Refusing, because the prediction for them is unreliable.
func dropUnstable(effects *whatif.Difference, unstable state.UnstablePaths) {
	effects.Offline = slices.DeleteFunc(effects.Offline, unstable.Partition)
	effects.Refusing = slices.DeleteFunc(effects.Refusing, unstable.Partition)
}

// unstableError returns the error for a verdict that depends on unstable znodes.
func unstableError(brokers []int32, unstable state.UnstablePaths) error {
	return fmt.Errorf("cannot tell whether it is safe to stop %s: %s; try again", model.NameBrokers(brokers), unstable)
}

// checkTakeover returns an error if kstate can't confirm that the remaining brokers would take over
// from the given ones.
func (a *Result) checkTakeover(brokers []int32) error {
	for _, id := range model.Without(a.Cluster.View().Live(), brokers) {
		if why := a.Cluster.MayLead(id).Objection(); why != "" {
			return fmt.Errorf("kstate can't tell whether broker %d can take over: %s", id, why)
		}
	}

	for _, f := range a.Findings {
		if f.Kind == rules.BrokerZnodePersistent && !slices.Contains(brokers, *f.Broker) {
			return fmt.Errorf("kstate can't tell whether broker %d is up: its registration is not tied to a session",
				*f.Broker)
		}
	}

	if err := a.checkControllerWorks(brokers); err != nil {
		return fmt.Errorf("cannot tell whether it is safe to stop %s: %w", model.NameBrokers(brokers), err)
	}
	return a.checkFactsWereRead(brokers, state.AllFacts)
}

// checkControllerWorks returns an error if there are signs that new leaders wouldn't be elected or
// wouldn't be notified. A simulation can't show either problem, because its controller always works
// and its brokers always respond.
func (a *Result) checkControllerWorks(brokers []int32) error {
	if doubt := a.doubtAboutController().text; doubt != "" {
		return errors.New(doubt)
	}

	if f := rules.First(a.Findings, rules.ISRMemberDown); f != nil {
		return fmt.Errorf("%s. Try again; if this persists, see kstate why controller", f.Text)
	}

	// A file doesn't show how long a dead leader has been waiting, so it can't clear the controller.
	for _, task := range a.Cluster.Backlog().Tasks(state.AgeUnknown) {
		if task.Kind == state.ReplaceBroker {
			return fmt.Errorf("the controller has not %s yet. See kstate why controller", task)
		}
	}

	for _, task := range a.Cluster.Backlog().Tasks(state.Blocked) {
		if others := model.Without(task.Undeleted, brokers); len(others) > 0 {
			return fmt.Errorf("broker %d has not deleted its logs for %s, so it may not be hearing from the controller",
				others[0], text.Printable(task.Topic))
		}
	}
	return nil
}

// doubtAboutController describes pending work that suggests that the controller has stopped.
func (a *Audit) doubtAboutController() objection {
	task, found := a.Cluster.Backlog().ControllerInDoubt()
	if !found {
		return objection{}
	}

	doubt := fmt.Sprintf("the controller has not %s, so it may have stopped", task)
	return objection{summary: doubt, text: doubt + ". See kstate why controller"}
}

// checkFactsWereRead returns an error if any of the required facts couldn't be read. It also returns
// one if min.insync.replicas is unknown because the broker configs are unreadable.
func (a *Result) checkFactsWereRead(brokers []int32, required state.Facts) error {
	if missing := a.Cluster.CheckFacts(state.BrokerSettings); missing != nil {
		// Every secured cluster hides all of /config/brokers. In that case, kstate assumes that the
		// value given by the operator is right.
		_, minISRGiven := a.Cluster.Config().Settings.MinISR()
		trustGivenValue := minISRGiven && missing.Path == znode.ConfigBrokersPath
		if !trustGivenValue {
			return fmt.Errorf("cannot tell whether it is safe to stop %s, because %s is unknown: %w",
				model.NameBrokers(brokers), config.MinISR, missing)
		}
	}

	if missing := a.Cluster.CheckFacts(required); missing != nil {
		return fmt.Errorf("cannot tell whether it is safe to stop %s: %w", model.NameBrokers(brokers), missing)
	}
	return nil
}

// checkUnknownSettings returns an error if stopping the brokers could lose records, depending on a
// setting whose value is unknown. It calls predict for each variant of the cluster in which kstate
// has guessed such a setting wrong.
func (a *Result) checkUnknownSettings(o *Outage, predict func(state.Alternative) (*whatif.Difference, error)) error {
	// The caller has established that every online partition keeps a leader unless it is ignored.
	// So only an offline or ignored partition can have an unclean election.
	if a.Cluster.Health().Offline == 0 && len(o.Ignored) == 0 {
		return nil
	}

	for _, variant := range state.Alternatives(a.Snapshot, a.Cluster) {
		effects, err := predict(variant)
		if err != nil {
			return err
		}
		if len(effects.Lost) > 0 {
			return fmt.Errorf("cannot tell whether it is safe to stop %s: %s would lose records unless %s",
				model.NameBrokers(o.Brokers), text.FirstOf(effects.Lost, maxNamedInReason, ", "), variant.Assumption)
		}
	}
	return nil
}
