package rules

import (
	"fmt"

	"kstate/model"
)

// Kinds of findings that need the lab.
const (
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
}

// untried is a remedy that can't be tried on a copy.
func untried(do string, act ...model.Command) []model.Remedy {
	return []model.Remedy{{Do: do, Act: act}}
}

// rootOf names a finding about a broker that is up, for the field Because.
func rootOf(kind Kind, broker int32) string { return fmt.Sprintf("%s:%d", kind, broker) }

func kindAndBrokerAsRoot(f *model.Finding) string { return rootOf(KindOf(f), *f.Broker) }
