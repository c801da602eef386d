package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about brokers that are up for ZooKeeper, and not for their clients or the controller.
const (
	BrokerSilent        Kind = BrokerNotAnswering
	ListenerUnreachable Kind = "listener-unreachable"
	BrokerMetadataStale Kind = "broker-metadata-stale"
)

// BrokerOutOfAction are the kinds of findings about a broker that can't take over from another one.
var BrokerOutOfAction = []Kind{BrokerSilent, ListenerUnreachable, BrokerMetadataStale, BrokerStopping}

var contactRules = []Rule{
	{
		Kind: BrokerSilent, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means: "asked: a registered broker accepts a connection, and answers nothing that clients need. On the dashboard also, as a warning: it has not answered kstate's own controller for 10 s",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			if r.outOfAction(id) != BrokerSilent {
				return
			}
			f := r.add(ofListener(id, b), "broker %d accepts connections, but does not answer", id)
			detailed(f, "; it leads %s%s", model.Plural(r.view.Leads(id), "partition"), r.ifController(id, ", and it is the controller, so no leader or ISR can change"))
		}),
		Frame: func(r *finder, f *model.Frame) {
			for i := range f.Channels {
				if id := f.Channels[i].Broker; f.Controller.Self && f.Channels[i].Silent(f.Now) > 0 {
					r.add(ofBroker(id), "broker %d is up, but does not answer the controller", id).Severity = model.SeverityWarning
				}
			}
		},
		Root: kindAndBrokerAsRoot,
		Explain: ofItsAnswer(func(_ *explainer, id int32, b *state.BrokerAnswer, x *model.Cause) {
			x.Holds, x.Evidence = true, append(x.Evidence, says(id, "%s at %s", b.Err, b.Address))
		}),
		Remedies: []Proposer{each((*adviser).awaitStart), each(func(adv *adviser, f *model.Finding) []Plan {
			return []Plan{then(findCause(*f.Broker, "a long garbage collection, a hanging disk, or a lack of heap or file descriptors", serverLog),
				adv.restart(*f.Broker).adding(" if it stays silent, by force if need be")).withoutTrial()}
		})},
		FrameRemedies: func(adv *adviser, _ *model.Frame, f *model.Finding) []Plan { return []Plan{adv.restart(*f.Broker)} },
	},
	{
		Kind: ListenerUnreachable, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means: "asked: no connection can be made to the address that a registered broker advertises, it leads to another broker, or TLS or authentication fails only there. This is seen from kstate's machine; others may reach it",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			role := r.ifController(id, "; it is the controller, so if it has died, no leader or ISR can change until its session ends")
			switch {
			case r.outOfAction(id) != ListenerUnreachable:
			case r.stopped(id):
				detailed(r.add(ofListener(id, b), "%s", stoppedText(id)), ": it answered at %s before%s", b.Address, role)
			default:
				detailed(r.add(ofListener(id, b), "%s", r.mayLead(id).Why), ", which it advertises for listener %s: %s%s", b.Listener, b.Err, role)
			}
		}),
		Root: kindAndBrokerAsRoot,
		Explain: ofItsAnswer(func(_ *explainer, id int32, b *state.BrokerAnswer, x *model.Cause) {
			x.Holds, x.Evidence = true, append(x.Evidence, says(id, "no connection to %s: %s", b.Address, b.Err))
		}),
		Remedies: []Proposer{each((*adviser).awaitStart), each((*adviser).reachListener)},
	},
	{
		Kind: BrokerMetadataStale, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means:   "asked: a broker tells its clients something older than the controller does, or names another controller. The controller's requests don't reach it, or it ignores them",
		Many:    "brokers do not hear from the controller",
		Cluster: eachAnswer(checkStale),
		Root: func(f *model.Finding) string {
			if f.Because != "" {
				return ""
			}
			return kindAndBrokerAsRoot(f)
		},
		Explain: ofItsAnswer(func(e *explainer, id int32, _ *state.BrokerAnswer, x *model.Cause) {
			x.Holds, x.Evidence = true, nil
			if named, other := e.znodes.OtherController(id); other {
				x.Evidence = append(x.Evidence, says(id, "the controller is broker %d", named), e.controllerEvidence())
			}
			stale := e.znodes.StaleOn(id)
			for i := range stale[:min(len(stale), FewLines)] {
				x.Evidence = append(x.Evidence, says(id, "%s", describeBelief(&stale[i])), e.stateEvidence(stale[i].TopicPartition()))
			}
		}),
		Remedies: []Proposer{each((*adviser).updateStale)},
	},
}

func checkStale(r *finder, id int32, _ *state.BrokerAnswer) {
	if !r.isStale(id) {
		return
	}
	names := partitionNames(partitionsOfBeliefs(r.znodes.StaleOn(id)))
	controller := r.status().ID
	f := r.add(model.Finding{Broker: &id, Reported: &model.Reported{Partitions: names}}, "broker %d does not hear from the controller", id)
	if controller != id && r.view.IsLive(controller) {
		f.Brokers = []int32{id, controller}
	}
	var signs []string
	if named, other := r.znodes.OtherController(id); other {
		signs = append(signs, fmt.Sprintf("it names broker %d as the controller, and ZooKeeper has broker %d", named, controller))
	}
	if len(names) > 0 {
		count := model.Plural(len(names), "partition")
		if r.answers().Sampled {
			count = "at least " + count
		}
		signs = append(signs, fmt.Sprintf("it gives clients old metadata for %s (%s)", count, model.FirstOf(names, FewLines, ", ")))
	}
	detailed(f, ": %s", strings.Join(signs, "; "))
	if r.outruns(controller, id) {
		f.Text += ", because " + r.protocolText(id)
	}
	if root := r.staleRoot(id); root != id {
		f.Because = rootOf(BrokerMetadataStale, root)
	}
}

// isStale leaves out a broker that only lacks the news of a controller which is known not to work, or is held.
func (c *knownCluster) isStale(id int32) bool {
	if _, other := c.znodes.OtherController(id); other && c.znodes.StaleOn(id) == nil {
		return c.controllerTrouble() == "" && !c.znodes.Timing().Supervised
	}
	return c.znodes.IsStale(id)
}

func (adv *adviser) updateStale(f *model.Finding) (plans []Plan) {
	controller, id := adv.status().ID, *f.Broker
	switch {
	case adv.outruns(controller, id):
		return adv.matchProtocols(id)
	case adv.ignoredByAll() != nil:
		for _, p := range adv.makeControllerHeard() {
			plans = append(plans, p.withoutTrial()) // a copy's brokers remember no epoch
		}
		return plans
	case adv.epochIsTooLow() || adv.epochWasReset(): // brokers that have restarted since accept any epoch
		plans = append(plans, then(adv.findCauseAtController(id, "a controller epoch that is too low, or else "+connectionFaults), adv.raiseEpoch()).withoutTrial())
	}
	repair := repairNetwork(fmt.Sprintf("remove that cause, so that the controller (broker %d) reaches broker %d, which then catches up by itself", controller, id), controller, id)
	return append(plans,
		then(adv.findCauseAtController(id, connectionFaults), repair).noting("until then, run no election towards it"),
		stop(id).adding(" if that takes long, so that other replicas lead").asRetreat())
}

// reachListener begins with the process: a broker that has crashed stays registered until its session ends.
func (adv *adviser) reachListener(f *model.Finding) []Plan {
	id := *f.Broker
	switch {
	case adv.stopped(id):
		check := byHand("check the process of broker %d at %s; if it is dead, the controller elects other leaders when its ZooKeeper session ends", id, f.Address)
		return []Plan{then(check, readLogs("see in its server.log why it has stopped", serverLog))}
	case adv.answer(id).Contact == state.Rejected:
		causes := "the certificate, the authentication or the connection limits of listener " + f.Listener
		return []Plan{then(findCause(id, causes, serverLog), byHand("remove that cause: other brokers accept the same client configuration"))}
	}
	check := readLogs(fmt.Sprintf("check the process of broker %d: it may have died, and its server.log may say why", id), serverLog)
	repair := repairNetwork(fmt.Sprintf("if it runs, open the network path to broker %d, or correct %s in its advertised.listeners", id, f.Listener), id)
	return []Plan{
		then(check, repair),
		wait(fmt.Sprintf("if broker %d has just died, wait until its ZooKeeper session ends; the controller then elects other leaders", id)),
	}
}

// answers is what the brokers have said. A controller's memory has nothing of it.
func (c *knownCluster) answers() state.BrokerAnswers {
	return c.znodes.BrokerAnswers()
}

// answer is state.Cluster.Answer.
func (c *knownCluster) answer(id int32) *state.BrokerAnswer {
	return c.znodes.Answer(id)
}

// eachAnswer makes a Rule.Cluster of a check of each broker that was asked, and has not restarted since.
func eachAnswer(check func(r *finder, id int32, b *state.BrokerAnswer)) func(*finder) {
	return func(r *finder) {
		for _, id := range r.answers().IDs() {
			if b := r.answer(id); b != nil {
				check(r, id, b)
			}
		}
	}
}

// ofItsAnswer makes a Rule.Explain of a function that needs the answer of the finding's broker.
func ofItsAnswer(explain func(e *explainer, id int32, b *state.BrokerAnswer, x *model.Cause)) func(*explainer, *model.Finding, *model.Cause) {
	return func(e *explainer, f *model.Finding, x *model.Cause) {
		if b := e.answer(*f.Broker); b != nil {
			explain(e, *f.Broker, b, x)
		}
	}
}

func (c *knownCluster) stopped(id int32) bool { return slices.Contains(c.facts.Stopped, id) }

func stoppedText(id int32) string {
	return fmt.Sprintf("broker %d has stopped answering, and is probably dead", id)
}

func ofListener(id int32, b *state.BrokerAnswer) model.Finding {
	return model.Finding{Broker: &id, Reported: &model.Reported{Listener: b.Listener, Address: b.Address}}
}

// says is evidence from a broker.
func says(broker int32, format string, args ...any) model.Evidence {
	return model.Evidence{Broker: &broker, Says: fmt.Sprintf(format, args...)}
}

func describeBelief(b *state.Belief) string {
	if b.Missing {
		return "it does not know " + b.TopicPartition().String()
	}
	text := fmt.Sprintf("%s has leader %d", b.TopicPartition(), b.Leader)
	if b.Epoch != state.Unknown {
		text += fmt.Sprintf(", leader epoch %d", b.Epoch)
	}
	return fmt.Sprintf("%s, ISR %s, replicas %s", text, model.IDsOrNone(b.ISR), model.IDsOrNone(b.Replicas))
}

// ifController is the text if a broker is the controller, and otherwise empty.
func (r *finder) ifController(id int32, text string) string {
	if r.status().ID != id {
		return ""
	}
	return text
}

// outOfAction is the kind of the finding that a broker is up, and of no use. It is empty if there is none.
func (c *knownCluster) outOfAction(id int32) Kind {
	switch c.mayLead(id).Defect {
	case state.NotAnswering:
		return BrokerSilent
	case state.NotConnecting:
		return ListenerUnreachable
	case state.Stopping:
		return BrokerStopping
	case state.StaleMetadata:
		if c.isStale(id) {
			return BrokerMetadataStale
		}
	}
	return ""
}

// mayLead is state.Cluster.MayLead.
func (c *knownCluster) mayLead(id int32) state.Fitness {
	return c.znodes.MayLead(id)
}

// objection says why a replica must not be made the leader; see state.Cluster.ReplicaMayLead.
func (c *knownCluster) objection(tp model.TopicPartition, id int32) string {
	return c.znodes.ReplicaMayLead(tp, id).Objection()
}

// firstOutOfAction names the first of these brokers that is up and of no use, for the field Because.
func (c *knownCluster) firstOutOfAction(ids ...int32) string {
	for _, id := range ids {
		switch kind := c.outOfAction(id); kind {
		case "":
		case BrokerMetadataStale:
			return rootOf(kind, c.staleRoot(id))
		default:
			return rootOf(kind, id)
		}
	}
	return ""
}
