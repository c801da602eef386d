package rules

import (
	"fmt"

	"kstate/model"
)

// Kinds of findings that need kstate's own controller, or the lab.
const (
	BrokerSilent    Kind = BrokerNotAnswering
	LogDirOffline   Kind = OfflineLogDir
	ControllerRival Kind = "controller-rival"
	LabFailure      Kind = "lab-failure"
)

var screenRules = []Rule{
	{
		Kind: ControllerRival, Severity: model.SeverityError,
		Means: "only on the screen: in the lab, another process is the controller, and does nothing",
		Frame: func(r *finder, f *model.Frame) {
			if holder := r.status(); f.Mode == model.LabMode && !f.Controller.Self && holder.ID >= 0 && holder.ID == f.Controller.ID {
				r.add(model.Finding{}, "another process is the controller, and does nothing").Try = untried("stop the other controller", model.RivalLeaves{})
			}
		},
	},
	{
		Kind: LabFailure, Severity: model.SeverityWarning,
		Means: "only on the screen: you or a scenario have broken something in the lab",
		Frame: func(r *finder, f *model.Frame) {
			for _, b := range f.Brokers {
				if b.State == model.BrokerKilled && r.view.IsLive(b.ID) {
					detailed(r.add(ofBroker(b.ID), "broker %d was killed", b.ID), "; nobody notices until its ZooKeeper session ends")
				} else if b.Behavior != "" {
					r.add(ofBroker(b.ID), "broker %d is %s", b.ID, b.Behavior).Try = untried(fmt.Sprintf("repair broker %d", b.ID), model.HealBroker{Broker: b.ID})
				}
			}
		},
	},
	{
		Kind: BrokerSilent, Severity: model.SeverityWarning,
		Means: "only on the screen: a broker has not answered kstate's own controller for 10 s",
		Frame: func(r *finder, f *model.Frame) {
			for i := range f.Channels {
				if id := f.Channels[i].Broker; f.Controller.Self && f.Channels[i].Silent(f.Now) > 0 {
					r.add(ofBroker(id), "broker %d is up, but does not answer the controller", id).Try = untried(restartBroker(id).Do, model.RestartBroker{Broker: id})
				}
			}
		},
		Root: kindAndBrokerAsRoot,
	},
	{
		Kind: LogDirOffline, Severity: model.SeverityError,
		Means: "only on the screen: a broker has told kstate's own controller that a log directory has failed",
		Frame: func(r *finder, f *model.Frame) {
			if !f.Controller.Self {
				return
			}
			for _, id := range f.View.LiveOrShuttingDown() {
				if n := f.View.OnOfflineDirs(id); n > 0 {
					x := detailed(r.add(ofBroker(id), "a log directory of broker %d has failed", id), "; it has %s", model.Plural(n, "replica"))
					x.Try = untried(repairLogDir(id)[0].Do, model.RepairLogDirs{Broker: id}, model.RestartBroker{Broker: id})
				}
			}
		},
		Root: kindAndBrokerAsRoot,
	},
}

// untried is a remedy that can't be tried on a copy.
func untried(do string, act ...model.Command) []model.Remedy {
	return []model.Remedy{{Do: do, Act: act}}
}

// rootOf names a finding about a broker that is up, for the field Because.
func rootOf(kind Kind, broker int32) string { return string(kind) + because(broker) }

func kindAndBrokerAsRoot(f *model.Finding) string { return rootOf(KindOf(f), *f.Broker) }
