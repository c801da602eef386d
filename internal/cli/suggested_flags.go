package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/shell"
	"kstate/model/finding"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// kstate often suggests a command to run next. This file builds the flags that point such a command
// at the same cluster as the current one. "..." stands for a value that the operator has to fill in.

// commandTarget returns the flags and addresses for the commands that remedies suggest.
func commandTarget(inv *invocation, from source.Source, answers state.BrokerAnswers) rules.Target {
	target := rules.Target{Flags: slices.Concat(clusterArguments(inv, from), brokerQueryArguments(inv, answers))}
	if files := sourceFileArguments(inv); files != nil {
		target.WhyFlags = slices.Concat(files, settingsArguments(inv))
	}
	if _, live := from.(source.Live); live {
		target.ZooKeeper = from.String()
		target.ZooKeeperTLS = inv.get(tlsConfigFileFlag)
		target.CommandConfig = inv.get(commandConfigFlag)
	}
	return target
}

// sourceFileArguments repeats the flags that name the files from which the cluster was read. It
// returns nil for a live cluster.
func sourceFileArguments(inv *invocation) shell.Args {
	var arguments shell.Args
	for _, f := range []anyFlag{treeFlag, zookeeperDataFlag, chrootFlag, atFlag} {
		for _, value := range inv.rawValues(f) {
			if value == "-" { // standard input can't be read again
				value = "..."
			}
			arguments = append(arguments, shell.Option("--"+f.Name(), quoteArgument(value))...)
		}
	}
	return arguments
}

// clusterArguments returns the flags for a live cluster and its brokers' settings. Unless from is
// live, the address is left for the operator to fill in.
func clusterArguments(inv *invocation, from source.Source) shell.Args {
	connection := finding.SomeCluster()
	if _, live := from.(source.Live); live {
		connection = slices.Concat(addressArguments(inv, from), loginArguments(inv))
		if inv.onCommandLine(zookeeperOnlyFlag) {
			connection = append(connection, shell.Literal("--zookeeper-only"))
		}
	}
	return slices.Concat(connection, settingsArguments(inv))
}

// liveClusterArguments is clusterArguments for the cluster in --zookeeper, if there is one.
func liveClusterArguments(inv *invocation) shell.Args {
	var from source.Source // nil leaves the address to be filled in
	if inv.has(zookeeperFlag) {
		from = source.Live{ZooKeeper: zkwatch.Options{Servers: inv.get(zookeeperFlag)}}
	}
	return clusterArguments(inv, from)
}

// dashboardArguments returns the flags for the commands that the dashboard suggests.
func dashboardArguments(inv *invocation) shell.Args {
	return slices.Concat(liveClusterArguments(inv), repeatedArguments(inv, listenerNameFlag, commandConfigFlag))
}

// settingsArguments repeats the brokers' settings, without which a command could reach a different
// conclusion. It omits the overrides that may be secret.
func settingsArguments(inv *invocation) shell.Args {
	var arguments shell.Args
	if inv.onCommandLine(propertiesFlag) {
		arguments = shell.Option("--properties", quoteArgument(inv.get(propertiesFlag)))
	}
	for _, override := range inv.get(overrideFlag) {
		key, value, _ := strings.Cut(override, "=")
		key = strings.TrimSpace(key)
		if !mayBeSecretSetting(key) {
			setting := shell.Concat(shell.Literal(key+"="), quoteArgument(value))
			arguments = append(arguments, shell.Option("--override", setting)...)
		}
	}
	return arguments
}

// addressArguments returns the flags that select the cluster. It prefers a context, whose guards
// then protect the suggested command too.
func addressArguments(inv *invocation, from source.Source) shell.Args {
	var arguments shell.Args
	if name := cmp.Or(inv.savedContext.name, inv.get(contextFlag)); name != "" {
		arguments = shell.Literals("--context", name)
	}
	if inv.savedContext.name == "" || inv.onCommandLine(zookeeperFlag) {
		arguments = append(arguments, shell.Literals("--zookeeper", from.String())...)
	}
	return arguments
}

// loginArguments repeats the TLS and login flags for ZooKeeper, but never a password.
func loginArguments(inv *invocation) shell.Args {
	var arguments shell.Args
	if inv.onCommandLine(tlsFlag) {
		arguments = shell.Literals("--zookeeper-tls")
	}

	withValues := flags{
		jaasFlag, tlsConfigFileFlag, tlsCAFlag, tlsCertFlag, tlsKeyFlag, tlsServerNameFlag, zookeeperDigestFlag,
	}
	for _, f := range withValues {
		if !inv.onCommandLine(f) {
			continue
		}
		for _, value := range inv.rawValues(f) {
			word := quoteArgument(value)
			if sameFlag(f, zookeeperDigestFlag) && !strings.HasPrefix(value, "@") {
				word = shell.Unquoted(rules.LoginPlaceholder)
			}
			arguments = append(arguments, shell.Option("--"+f.Name(), word)...)
		}
	}
	return arguments
}

// brokerConnectionArguments repeats the flags on the command line that say how to reach the brokers.
func brokerConnectionArguments(inv *invocation) shell.Args {
	arguments := repeatedArguments(inv, bootstrapServerFlag, listenerNameFlag, commandConfigFlag)
	if arguments == nil && overrulesZooKeeperOnly(inv) {
		return shell.Literals("--ask-brokers")
	}
	return arguments
}

// repeatedArguments repeats those of the flags that are on the command line.
func repeatedArguments(inv *invocation, list ...anyFlag) (arguments shell.Args) {
	for _, f := range list {
		if inv.onCommandLine(f) {
			arguments = append(arguments, repeatFlag(lookupFlag(inv.command, f))...)
		}
	}
	return arguments
}

// overrulesZooKeeperOnly reports whether the command line asks for queries that a variable or a context
// forbids. A suggested command must then ask for them too.
func overrulesZooKeeperOnly(inv *invocation) bool {
	return inv.origin(zookeeperOnlyFlag) != "" && slices.ContainsFunc(queryFlags, inv.onCommandLine)
}

// commandWithoutQueries returns the current command line with --zookeeper-only in place of the flags that
// query the brokers.
func commandWithoutQueries(inv *invocation) string {
	var arguments shell.Args
	inv.command.Flags().Visit(func(f *pflag.Flag) {
		if queryFlags.find(f.Name) == nil {
			arguments = append(arguments, repeatFlag(f)...)
		}
	})
	arguments = append(arguments, shell.Literal("--zookeeper-only"))

	if slices.ContainsFunc(inv.args, func(arg string) bool { return strings.HasPrefix(arg, "-") }) {
		arguments = append(arguments, shell.Literal("--"))
	}
	for _, arg := range inv.args {
		arguments = append(arguments, quoteArgument(arg))
	}
	return inv.command.CommandPath() + " " + arguments.String()
}

// repeatFlag returns a flag as it was given, except for its secrets.
func repeatFlag(f *pflag.Flag) (arguments shell.Args) {
	value := valueOf(f)
	if value.placeholder == boolKind {
		return shell.Literals("--" + f.Name)
	}

	for _, text := range value.values {
		arguments = append(arguments, shell.Option("--"+f.Name, withoutSecret(f.Name, text))...)
	}
	return arguments
}

// withoutSecret returns a value of the named flag, with a placeholder for whatever may be secret.
func withoutSecret(name, value string) shell.Arg {
	key, _, _ := strings.Cut(value, "=")
	isAddress := name == zookeeperFlag.Name() || name == bootstrapServerFlag.Name() || name == forkFlag.Name()
	isSetting := name == overrideFlag.Name() || name == configFlag.Name()

	switch {
	case name == zookeeperDigestFlag.Name() && !strings.HasPrefix(value, "@"):
		return shell.Unquoted(rules.LoginPlaceholder)
	case isSetting && mayBeSecretSetting(key):
		return shell.Concat(quoteArgument(key), shell.Unquoted("=..."))
	case isAddress && strings.Contains(value, "@"): // USER:PASSWORD@HOST
		return shell.Unquoted("...")
	}
	return shell.Literal(value)
}

func mayBeSecretSetting(key string) bool {
	key = strings.TrimSpace(key)
	return znode.IsSecretBrokerSetting(key) || strings.HasPrefix(key, "listener.name.")
}

// quoteArgument makes a value, such as a path or an address, safe to paste into a shell. It follows
// the rule for topic names, which quotes all but plain words.
func quoteArgument(value string) shell.Arg { return finding.TopicArg(value) }
