package rules

import (
	"fmt"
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
		Means: "with `--ask-brokers`: a registered broker accepts connections but doesn't respond to client requests. The dashboard " +
			"also warns when a broker has not responded to kstate's own controller for 10 s",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			if r.brokerFault(id) != BrokerSilent {
				return
			}
			f := r.add(ofListener(id, b), "broker %d accepts connections but is not responding", id)
			detailed(f, "; it leads %s%s", model.Plural(r.view.Leads(id), "partition"), r.ifController(id, ", and it is the controller, so no leader or ISR can change"))
		}),
		Frame: func(r *finder, f *model.Frame) {
			for i := range f.Channels {
				if id := f.Channels[i].Broker; f.Controller.Self && f.Channels[i].Silent(f.Now) > 0 {
					r.add(ofBroker(id), "broker %d is up but is not responding to the controller", id).Severity = model.SeverityWarning
				}
			}
		},
		Root: kindAndBrokerAsRoot,
		Explain: ofItsAnswer(func(_ *explainer, id int32, b *state.BrokerAnswer, x *model.Cause) {
			x.Holds, x.Evidence = true, append(x.Evidence, says(id, "%s at %s", b.Err, b.Address))
		}),
		Remedies: []Proposer{each((*adviser).awaitStart), each(func(adv *adviser, f *model.Finding) []Plan {
			return []Plan{then(findCause(*f.Broker, "a long GC pause, a stalled disk, or running out of heap or file descriptors", serverLog),
				adv.restart(*f.Broker).adding(" if it stays unresponsive, forcibly if necessary")).withoutTrial()}
		})},
		FrameRemedies: func(adv *adviser, _ *model.Frame, f *model.Finding) []Plan {
			return []Plan{adv.restart(*f.Broker).adding(" if it is hung")}
		},
	},
	{
		Kind: ListenerUnreachable, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means: "with `--ask-brokers`: a registered broker's advertised address refuses connections, times out while other brokers " +
			"respond, can't be resolved or routed, leads to another broker, or is the only one to fail TLS or authentication. This " +
			"is the view from kstate's machine; others may still reach it",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			role := r.ifController(id, "; it is the controller, so if it has died, no leader or ISR can change until its session expires")
			switch {
			case r.brokerFault(id) != ListenerUnreachable:
			case r.stopped(id):
				detailed(r.add(ofListener(id, b), "%s", stoppedText(id)), ": it previously responded at %s%s", b.Address, role)
			case r.hungOrFirewalled(id):
				f := r.add(ofListener(id, b), "broker %d is hung or behind a firewall", id)
				detailed(f, ": connections to %s time out while other brokers respond; it leads %s%s", b.Address,
					model.Plural(r.view.Leads(id), "partition"), r.ifController(id, ", and it is the controller"))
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
		Means: "with `--ask-brokers`: a broker is giving clients stale metadata or naming the wrong controller. Either the " +
			"controller's requests aren't reaching it or it is ignoring them (a warning during the first 30 seconds, when it may only be busy)",
		Many:    "brokers are not hearing from the controller",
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
				x.Evidence = append(x.Evidence, says(id, "%s", describeReported(&stale[i])), e.stateEvidence(stale[i].TopicPartition()))
			}
		}),
		Remedies: []Proposer{each((*adviser).updateStale)},
	},
}

func checkStale(r *finder, id int32, _ *state.BrokerAnswer) {
	if !r.isStale(id) {
		return
	}
	names := partitionNames(partitionsOfReports(r.znodes.StaleOn(id)))
	controller := r.status().ID
	f := r.add(model.Finding{Broker: &id, Reported: &model.Reported{Partitions: names}}, "broker %d is not hearing from the controller", id)
	if controller != id && r.view.IsLive(controller) {
		f.Brokers = []int32{id, controller}
	}
	var signs []string
	if named, other := r.znodes.OtherController(id); other {
		signs = append(signs, fmt.Sprintf("it thinks broker %d is the controller, but ZooKeeper says broker %d", named, controller))
	}
	if len(names) > 0 {
		count := model.Plural(len(names), "partition")
		if r.answers().Sampled {
			count = "at least " + count
		}
		signs = append(signs, fmt.Sprintf("it is giving clients stale metadata for %s (%s)", count, model.FirstOf(names, FewLines, ", ")))
	}
	detailed(f, ": %s", strings.Join(signs, "; "))
	if r.protocolTooNewFor(controller, id) {
		f.Text += ", because " + r.protocolText(id)
	} else if r.mayBeBusy(id) {
		f.Text += "; it is only seconds behind and may just be busy"
		f.Severity = model.SeverityWarning
	}
	if root := r.firstOutOfAction(id); root != rootOf(BrokerMetadataStale, id) {
		f.Because = root
	}
}

// eachAnswer returns a Rule.Cluster function that calls check for each broker that was queried and
// hasn't restarted since.
func eachAnswer(check func(r *finder, id int32, b *state.BrokerAnswer)) func(*finder) {
	return func(r *finder) {
		for _, id := range r.answers().IDs() {
			if b := r.answer(id); b != nil {
				check(r, id, b)
			}
		}
	}
}

func stoppedText(id int32) string {
	return fmt.Sprintf("broker %d has stopped responding and is probably dead", id)
}

func ofListener(id int32, b *state.BrokerAnswer) model.Finding {
	return model.Finding{Broker: &id, Reported: &model.Reported{Listener: b.Listener, Address: b.Address}}
}

// says returns evidence attributed to a broker's response.
func says(broker int32, format string, args ...any) model.Evidence {
	return model.Evidence{Broker: &broker, Says: fmt.Sprintf(format, args...)}
}

func describeReported(b *state.ReportedPartition) string {
	if b.Missing {
		return "it does not know about " + b.TopicPartition().String()
	}
	text := fmt.Sprintf("%s has leader %d", b.TopicPartition(), b.Leader)
	if b.Epoch != state.Unknown {
		text += fmt.Sprintf(", leader epoch %d", b.Epoch)
	}
	if !b.HidesISR() {
		text += ", ISR " + model.IDsOrNone(b.ISR)
	}
	return text + ", replicas " + model.IDsOrNone(b.Replicas)
}

// ifController returns text if broker id is the controller, and "" otherwise.
func (r *finder) ifController(id int32, text string) string {
	if r.status().ID != id {
		return ""
	}
	return text
}
