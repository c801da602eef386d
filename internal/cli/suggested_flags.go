package cli

import (
	"cmp"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// commandTarget leads the commands that an answer suggests to the cluster that it is about.
func commandTarget(inv *invocation, from source.Source, answers state.BrokerAnswers) rules.Target {
	to := rules.Target{Flags: clusterArguments(inv, from) + brokerQueryArguments(inv, answers)}
	if saved := sourceFileArguments(inv); saved != "" {
		to.WhyFlags = saved + settingsArguments(inv)
	}
	if _, live := from.(source.Live); live {
		to.ZooKeeper = from.String()
		to.ZooKeeperTLS = inv.text("zk-tls-config-file")
		to.CommandConfig = inv.text("command-config")
	}
	return to
}

// sourceFileArguments repeat the files that the cluster was read from; empty for a live one.
func sourceFileArguments(inv *invocation) (flags string) {
	for _, name := range []string{"tree", "zookeeper-data", "chroot", "at"} {
		for _, value := range inv.flagValues[name] {
			if value == "-" { // standard input can't be read again
				value = "..."
			}
			flags += " --" + name + " " + model.QuoteTopic(value)
		}
	}
	return flags
}

// clusterArguments name a live cluster and the brokers' settings, for the commands that kstate suggests.
func clusterArguments(inv *invocation, from source.Source) string {
	flags := " --zookeeper ..."
	if _, live := from.(source.Live); live {
		flags = addressArguments(inv, from) + loginArguments(inv)
	}
	return flags + settingsArguments(inv)
}

// settingsArguments repeat the brokers' settings. Without them, a command would judge differently.
func settingsArguments(inv *invocation) (flags string) {
	if inv.onCommandLine("properties") {
		flags += " --properties " + model.QuoteTopic(inv.text("properties"))
	}
	for _, override := range inv.flagValues["override"] {
		key, value, _ := strings.Cut(override, "=")
		if key = strings.TrimSpace(key); !model.IsSecretBrokerSetting(key) && !strings.HasPrefix(key, "listener.name.") {
			flags += " --override " + key + "=" + model.QuoteTopic(value)
		}
	}
	return flags
}

// addressArguments prefer a context, which guards the suggested command as it does this one.
func addressArguments(inv *invocation, from source.Source) (flags string) {
	if name := cmp.Or(inv.context.name, inv.text("context")); name != "" {
		flags = " --context " + name
	}
	if inv.context.name == "" || inv.onCommandLine("zookeeper") {
		flags += " --zookeeper " + from.String()
	}
	return flags
}

// loginArguments repeats how the operator has got into ZooKeeper, but never a password.
func loginArguments(inv *invocation) (flags string) {
	if inv.onCommandLine("zookeeper-tls") {
		flags = " --zookeeper-tls"
	}
	for _, name := range []string{"jaas", "zk-tls-config-file", "zookeeper-tls-ca", "zookeeper-tls-cert", "zookeeper-tls-key", "zookeeper-tls-server-name", "zookeeper-digest"} {
		if !inv.onCommandLine(name) {
			continue
		}
		for _, value := range inv.flagValues[name] {
			word := model.QuoteTopic(value)
			if name == "zookeeper-digest" && !strings.HasPrefix(value, "@") {
				word = rules.BlankLogin
			}
			flags += " --" + name + " " + word
		}
	}
	return flags
}
