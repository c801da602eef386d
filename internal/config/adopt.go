package config

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model"
)

const (
	authorizerClass   = "authorizer.class.name"
	superUsers        = "super.users"
	alterConfigPolicy = "alter.config.policy.class.name"
)

// assumedSource is the source of a value that neither the operator nor a broker has given.
const assumedSource = "assumed"

// decisiveSettings are the settings by which a controller acts differently, each with the value that it has while it is
// unknown. These are Kafka's defaults, except that no leader moves unless the cluster is known to want that.
var decisiveSettings = []struct{ name, assumed string }{
	{AutoRebalance, "false"},
	{model.UncleanSetting, "false"},
	{DeleteTopicEnable, "true"},
	{"num.partitions", "1"},
	{"default.replication.factor", "1"},
}

// tuningSettings are adopted too, but Kafka's defaults for them need no warning.
var tuningSettings = []string{ImbalancePercentage, ImbalanceInterval, Protocol, "controller.quota.window.num", engine.TieredStorageSetting}

// Reported holds the settings that one broker reported about itself. The zero value means that no
// broker has reported any.
type Reported struct {
	Broker int32
	Values map[string]string
}

// Authorizer returns the broker's authorizer class name, or "" if it didn't report one.
func (r Reported) Authorizer() string { return strings.TrimSpace(r.Values[authorizerClass]) }

// Adopted holds the settings that kstate's controller uses when it replaces a cluster's own controller.
type Adopted struct {
	Engine engine.Config
	Broker *Broker // the same with their sources, and all others that the operator has given
}

// Adopt returns c's settings, using the values that a broker reported in r for any that the
// operator didn't set. It never adopts the authorizer. Brokers don't report super.users, so
// enforcing the ACLs would lock the brokers out.
func (c *Controller) Adopt(r Reported) Adopted {
	own, all := *c, c.Given.clone()
	fill := func(name, text, source string) {
		if _, given := all.values[name]; given {
			return
		}
		changed := own
		if changed.Set(name, text) == nil { // a value that kstate does not understand stays unknown
			own = changed
			all.values[name] = Value{Text: text, Source: source}
		}
	}
	if own.Engine.IBP != model.NoIBP {
		fill(Protocol, own.Engine.IBP.String(), "--inter-broker-protocol")
	}
	broker := fmt.Sprintf("broker %d", r.Broker)
	for name, text := range r.Values {
		if name == MinISR || slices.Contains(tuningSettings, name) || engine.IsTopicDefault(name) {
			fill(name, text, broker)
		}
	}
	for _, s := range decisiveSettings {
		if text, reported := r.Values[s.name]; reported {
			fill(s.name, text, broker)
		}
		fill(s.name, s.assumed, assumedSource)
	}
	return Adopted{own.Engine, all}
}

// InForce returns the settings to use when analyzing a cluster that this controller is running. The
// controller's own values take precedence over those reported by the brokers.
func (a Adopted) InForce() *Broker {
	b := OfEngine(a.Engine).Over(a.Broker)
	for _, s := range Shown(a.Engine) {
		b = b.WithRecorded(inForceSource, s.Name, s.Value)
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

func (a Adopted) bySource() (sources []string, settings map[string][]string) {
	var names []string
	for _, s := range decisiveSettings {
		names = append(names, s.name)
	}
	if a.Engine.AutoRebalance {
		names = append(names, ImbalancePercentage, ImbalanceInterval)
	}
	settings = map[string][]string{}
	for _, name := range append(names, Protocol) {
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

// NoAuthorizer ends a warning that the brokers have an authorizer and kstate has none.
const NoAuthorizer = "kstate was not given its settings and checks no ACLs: every client that can connect may create, change and delete " +
	"topics and SCRAM users. It forwards reads under the brokers' login, but not changes to configs, ACLs or quotas. Pass a broker's " +
	"server.properties with --properties, or rules with --authorization"

// Unenforced returns warnings about any ACLs and policies that kstate won't enforce, although the
// cluster's own controller does. Set ownRules if the operator passed --authorization.
func (c *Controller) Unenforced(r Reported, ownRules bool) (warnings []string) {
	_, hasSuperUsers := c.Given.Lookup(superUsers)
	switch class := r.Authorizer(); {
	case ownRules:
	case class != "" && c.Authorizer == "":
		warnings = append(warnings, fmt.Sprintf("the brokers have an authorizer (%s). %s", class, NoAuthorizer))
	case c.Authorizer != "" && !hasSuperUsers && !c.Given.Complete():
		warnings = append(warnings, "you set authorizer.class.name without super.users, which brokers do not report, so kstate "+
			"will deny super users anything that no ACL allows. Pass a broker's server.properties with --properties")
	}
	for _, name := range []string{CreateTopicPolicy, alterConfigPolicy} {
		given, _ := c.Given.Lookup(name)
		if class := strings.TrimSpace(cmp.Or(r.Values[name], given.Text)); class != "" {
			warnings = append(warnings, fmt.Sprintf("the brokers have a policy (%s=%s). kstate cannot run Java classes, so it does not apply to the requests that kstate answers", name, class))
		}
	}
	return warnings
}
