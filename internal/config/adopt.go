package config

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
)

// When kstate replaces a cluster's controller, it should behave like the controller that it replaces.
// So it adopts the settings that a broker reports, except those that the operator has set. For the
// most important settings, it assumes a safe value if neither has given one.

// assumedSource is the source of a value that neither the operator nor a broker has given.
const assumedSource = "assumed"

// decisiveSettings lists the settings that change what a controller does, each with the value to
// assume if it is unknown. The values are Kafka's defaults, except that automatic rebalancing is off:
// no leader should move unless the cluster is known to want that.
var decisiveSettings = []struct{ name, assumed string }{
	{AutoRebalance, "false"},
	{model.UncleanSetting, "false"},
	{DeleteTopicEnable, "true"},
	{"num.partitions", "1"},
	{"default.replication.factor", "1"},
}

// tuningSettings are adopted too. If they are unknown, Kafka's defaults apply without a warning.
var tuningSettings = []string{
	ImbalancePercentage, ImbalanceInterval, Protocol, "controller.quota.window.num", engine.TieredStorageSetting,
}

// Reported holds the settings that one broker reported about itself. The zero value means that no
// broker has reported any.
type Reported struct {
	Broker int32
	Values map[string]string

	// All holds the settings of every registered broker, as for AllKnow.
	All []map[string]string
}

// Adopted holds the settings that kstate's controller uses when it replaces a cluster's own controller.
type Adopted struct {
	Engine engine.Config // the parsed settings
	Broker *Broker       // the same settings with their sources, plus any others that the operator has given
}

// Adopt returns c's settings, using the values that a broker reported in r for any that the
// operator didn't set. It never adopts the authorizer. Brokers don't report super.users, so
// enforcing the ACLs would lock the brokers out.
func (c *Controller) Adopt(r Reported) Adopted {
	// The first source to provide a valid value wins, so the order below is that of precedence.
	a := Adopted{Engine: c.Engine, Broker: c.Given.clone()}
	if a.Engine.IBP != model.NoIBP {
		a.setIfMissing(Protocol, a.Engine.IBP.String(), "--inter-broker-protocol")
	}

	brokerSource := fmt.Sprintf("broker %d", r.Broker)
	for name, text := range r.Values {
		if name == MinISR || slices.Contains(tuningSettings, name) || engine.IsTopicDefault(name) {
			a.setIfMissing(name, text, brokerSource)
		}
	}

	for _, s := range decisiveSettings {
		if text, reported := r.Values[s.name]; reported {
			a.setIfMissing(s.name, text, brokerSource)
		}
		a.setIfMissing(s.name, s.assumed, assumedSource)
	}

	// This value tells the engine that topics may have the config. So it never comes from the operator's
	// file, where a broker that doesn't know it would ignore it.
	const limit = model.DecompressionLimitSetting
	if text, reported := r.Values[limit]; reported && AllKnow(limit, r.All) != engine.CertainlyNot {
		withLimit := Controller{Engine: a.Engine}
		withLimit.setBrokerConfig(limit, text)
		a.Engine = withLimit.Engine
	}
	return a
}

// Outdates reports whether a differs from old in a way that a running controller must follow, although it
// keeps its settings during its term. Kafka's would have been restarted along with the brokers, which now
// forbid deletions, or run a release with other topic configs.
func (a Adopted) Outdates(old Adopted) bool {
	_, knewLimit := old.Engine.BrokerConfig[model.DecompressionLimitSetting]
	_, knowsLimit := a.Engine.BrokerConfig[model.DecompressionLimitSetting]
	forbidsDeletion := old.Engine.DeleteTopicEnable && !a.Engine.DeleteTopicEnable
	return forbidsDeletion || knowsLimit != knewLimit
}

// setIfMissing applies a setting unless it already has a value. A value that kstate can't parse is
// ignored, so the setting stays unknown.
func (a *Adopted) setIfMissing(name, text, source string) {
	if _, given := a.Broker.values[name]; given {
		return
	}

	// Parse into a copy, because Set may change the controller even if it fails.
	trial := Controller{Engine: a.Engine}
	if err := trial.Set(name, text); err != nil {
		return
	}
	a.Engine = trial.Engine
	a.Broker.values[name] = Value{Text: text, Source: source}
}

// InForce returns the settings to use when analyzing a cluster that this controller is running. The
// controller's own values take precedence over those reported by the brokers.
func (a Adopted) InForce() *Broker {
	b := OfEngine(a.Engine).Over(a.Broker)

	// Give the settings that the dashboard can change a source that outranks the brokers' reports.
	for _, s := range ChangeableSettings(a.Engine) {
		b = b.WithRecorded(runningControllerSource, s.Name, s.Value)
	}
	return b
}

// Origins returns one line for each source of the controller's settings, listing the values taken
// from it. Assumed values are omitted.
func (a Adopted) Origins() (lines []string) {
	sources, settings := a.bySource()
	for _, source := range sources {
		if source != assumedSource {
			lines = append(lines, "settings from "+source+": "+strings.Join(settings[source], ", "))
		}
	}
	return lines
}

// Assumed returns the unknown settings and the values assumed for them, as NAME=VALUE strings.
func (a Adopted) Assumed() []string {
	_, settings := a.bySource()
	return settings[assumedSource]
}

// Assumes reports whether neither the operator nor a broker has given the value of the named setting.
func (a Adopted) Assumes(name string) bool { return a.Broker.values[name].Source == assumedSource }

// bySource groups the settings that are worth reporting by their source, as NAME=VALUE strings. It
// also returns the sources in order of first appearance.
func (a Adopted) bySource() (sources []string, settings map[string][]string) {
	var names []string
	for _, s := range decisiveSettings {
		names = append(names, s.name)
	}
	if a.Engine.AutoRebalance {
		names = append(names, ImbalancePercentage, ImbalanceInterval)
	}
	names = append(names, Protocol)

	settings = map[string][]string{}
	for _, name := range names {
		v, set := a.Broker.values[name]
		if !set {
			continue
		}
		if settings[v.Source] == nil {
			sources = append(sources, v.Source)
		}
		settings[v.Source] = append(settings[v.Source], name+"="+strings.TrimSpace(v.Text))
	}
	return sources, settings
}
