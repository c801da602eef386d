package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"kstate/internal/config"
	"kstate/internal/config/contexts"
	"kstate/zkwatch"
)

// A connection flag that is not on the command line comes from the environment, or else from a context.
// docs/dev/security.md has the rules by which these never lead to another cluster than the operator means.

// connectionFlags are those that have a variable and may be saved in a context.
func connectionFlags() flags {
	return slices.DeleteFunc(slices.Concat(zookeeperFlags(), askFlags(), settingsFlags()), func(f *pflag.Flag) bool {
		return f.Name == "context" || f.Name == "ask-everything" || f.Name == "override"
	})
}

// clusterNamingFlags are the connection flags that say which cluster it is. The others say how to get in.
var clusterNamingFlags = []string{"zookeeper", "bootstrap-server", "properties"}

// A flagLayer maps connection flag names to their values from one source, such as the environment or a
// saved context.
type flagLayer map[string]contexts.Values

func (l flagLayer) text(flag string) string { return strings.Join(l[flag], ",") }

// addDefaults fills in the connection flags that the command line leaves out.
func (inv *invocation) addDefaults() error {
	if commandName(inv.command) == "lab" && inv.has("zookeeper") { // it takes nothing from variables or contexts
		return nil
	}
	address := inv.addressFlag()
	if address == "" && inv.hasContextFlag() {
		return inv.usageErrorf("pass only one of --context, --tree and --zookeeper-data")
	}
	if address == "" {
		return nil
	}
	return inv.addDefaultsFor(address)
}

// addDefaultsFor is addDefaults for the live cluster at the address in this flag.
func (inv *invocation) addDefaultsFor(address string) (err error) {
	inv.warnUnknownVariables()
	if inv.readOnlyByEnv, err = inv.readOnlyVariable(); err != nil {
		return err
	}
	env, typed := flagsFromEnv(), inv.text(address)
	saved, err := inv.chooseContext(typed, env)
	if err != nil {
		return err
	}
	if inv.hasContextFlag() {
		env = inv.envForContext(env, saved)
	} else if typed != "" && env["zookeeper"] != nil && !sameAddress(typed, env.text("zookeeper")) {
		maps.DeleteFunc(env, func(flag string, _ contexts.Values) bool { return slices.Contains(clusterNamingFlags, flag) })
	}
	if err := inv.fillFlags(address, env, envVarName); err != nil {
		return err
	}
	propertiesGiven := inv.has("properties")
	if err := inv.fillFlags(address, saved, func(string) string { return "context " + inv.context.name }); err != nil {
		return err
	}
	if err := inv.checkProperties(address, !propertiesGiven); err != nil || address != "zookeeper" {
		return err
	}
	return inv.addAddressFromSettings()
}

// hasContextFlag reports whether the command line itself chooses a context.
func (inv *invocation) hasContextFlag() bool {
	return inv.has("context") && inv.text("context") != contexts.None
}

// addressFlag is the flag with the address of the live cluster that the command is about. It is empty if
// the command needs no defaults: it reads a file, or it is the lab and copies nothing.
func (inv *invocation) addressFlag() string {
	switch all := inv.command.Flags(); {
	case all.Lookup("context") == nil:
		return ""
	case all.Lookup("fork") != nil:
		if inv.has("fork") || inv.hasContextFlag() {
			return "fork"
		}
		return ""
	case inv.has("tree"), inv.has("zookeeper-data"):
		return ""
	case commandName(inv.command) == "bundle" && inv.has("journal") && !inv.has("zookeeper") && !inv.hasContextFlag(): // the journal has the tree
		return ""
	}
	return "zookeeper"
}

// chooseContext sets inv.context, and returns its flags. typed is the address on the command line, if any.
func (inv *invocation) chooseContext(typed string, env flagLayer) (flagLayer, error) {
	name := cmp.Or(inv.text("context"), os.Getenv(envVarName("context")))
	if name == "" || name == contexts.None {
		return nil, nil
	}
	c, saved, err := loadContext(name)
	if err != nil {
		if !inv.has("context") {
			err = fmt.Errorf("%s: %w", envVarName("context"), err)
		}
		return nil, err
	}
	at := saved.text("zookeeper")
	elsewhere := typed != "" && !sameAddress(typed, at)
	switch {
	case elsewhere && !inv.has("context"):
		inv.notify(fmt.Sprintf("context %s from %s is not used, because it has another address", name, envVarName("context")))
		if c.readOnly { // this may be the same cluster under another name
			inv.readOnlyContext = name
		}
		return nil, nil
	case elsewhere && c.clusterID == "":
		return nil, inv.usageErrorf("context %s does not know its cluster's id, so it cannot be used at another address. To learn it: kstate context test %[1]s", name)
	case typed == "" && !inv.has("context") && env["zookeeper"] != nil && !sameAddress(env.text("zookeeper"), at):
		return nil, inv.usageErrorf("which cluster? %s and %s have different addresses. Unset one, or pass --context or --zookeeper", envVarName("context"), envVarName("zookeeper"))
	}
	inv.useContext(c)
	return saved, nil
}

// envForContext is the environment, or nothing if that names another cluster than --context does: then
// its login is for that cluster, too.
func (inv *invocation) envForContext(env, saved flagLayer) flagLayer {
	for _, flag := range clusterNamingFlags {
		same := env.text(flag) == saved.text(flag) || flag == "zookeeper" && sameAddress(env.text(flag), saved.text(flag))
		if env[flag] != nil && !same {
			inv.notify(fmt.Sprintf("the KSTATE_ variables are not used, because %s differs from context %s", envVarName(flag), inv.context.name))
			return nil
		}
	}
	return env
}

// sharesServer reports whether two addresses of ZooKeeper have a server in common, and the same chroot.
func sharesServer(a, b string) bool {
	x, errX := zkwatch.ParseServers(trimServerComma(a))
	y, errY := zkwatch.ParseServers(trimServerComma(b))
	return errX == nil && errY == nil && x.Chroot == y.Chroot && slices.ContainsFunc(x.Servers, func(s string) bool { return slices.Contains(y.Servers, s) })
}

// sameAddress reports whether two addresses of ZooKeeper have the same servers and chroot.
func sameAddress(a, b string) bool {
	x, errX := zkwatch.ParseServers(trimServerComma(a))
	y, errY := zkwatch.ParseServers(trimServerComma(b))
	slices.Sort(x.Servers)
	slices.Sort(y.Servers)
	return errX == nil && errY == nil && x.String() == y.String()
}

// fillFlags gives their values to the flags of this command that have none yet. origin names where a value is from.
func (inv *invocation) fillFlags(address string, from flagLayer, origin func(flag string) string) error {
	for _, flag := range slices.Sorted(maps.Keys(from)) {
		name := flag
		if flag == "zookeeper" {
			name = address
		}
		f := inv.command.Flags().Lookup(name)
		if f == nil || inv.has(name) || inv.flagOrigins[name] != "" {
			continue
		}
		values, err := parseFlagValues(f, from[flag])
		if err != nil {
			return inv.usageErrorf("%s: --%s %v", origin(flag), flag, err)
		}
		inv.flagValues[name], inv.flagOrigins[name] = values, origin(flag)
	}
	return nil
}

// parseFlagValues are the values as they would be on a command line: a switch that is off has none.
func parseFlagValues(f *pflag.Flag, values contexts.Values) ([]string, error) {
	v := *f.Value.(*flagValue)
	if v.values = nil; len(values) > 1 && !v.repeatable {
		return nil, errors.New("takes only one value")
	}
	for _, text := range values {
		if v.placeholder == boolKind {
			on, err := strconv.ParseBool(text)
			if err != nil {
				return nil, errors.New("must be true or false")
			} else if !on {
				continue
			}
			text = "true"
		}
		if err := v.Set(text); err != nil {
			return nil, err
		}
	}
	return v.values, nil
}

// checkProperties refuses to guess if zookeeper.connect names one cluster, and a variable or a context
// another. A cluster may have several addresses: the operator says so by typing one, or by saving it
// with the file. ofContext tells that --properties, if there is one, is the context's own.
func (inv *invocation) checkProperties(address string, ofContext bool) error {
	if !inv.has(address) || inv.onCommandLine(address) && inv.flagOrigins["properties"] == "" {
		return nil
	}
	b, _, err := connectionSettings(inv)
	connect, _ := b.Resolved(config.ZooKeeperConnect) // an address that is not in use need not be resolved
	setting, _ := b.Lookup(config.ZooKeeperConnect)
	at := inv.text(address)
	if _, invalid := zkwatch.ParseServers(trimServerComma(connect)); err != nil || invalid != nil || sameAddress(connect, at) { // an invalid one may hold a password
		return err
	}
	switch {
	case sameAddress(connect, inv.context.connect):
	case ofContext && setting.Source != config.OverrideSource:
		inv.notify(fmt.Sprintf("context %s uses %s, but zookeeper.connect in %s is %s. If the cluster has moved, save the context again with --replace", inv.context.name, at, inv.text("properties"), connect))
	case sharesServer(connect, at):
	case inv.onCommandLine(address):
		inv.notify(fmt.Sprintf("the settings in %s are used at %s, although their zookeeper.connect is %s", inv.flagOrigins["properties"], at, connect))
	default:
		return inv.usageErrorf("which cluster? zookeeper.connect in %s and %s have different addresses: %s and %s. If they are the same cluster, add --%s %[4]s",
			setting.Source, inv.flagOrigins[address], connect, at, address)
	}
	return nil
}

// onCommandLine reports whether a flag is on the command line itself.
func (inv *invocation) onCommandLine(name string) bool {
	return inv.has(name) && inv.flagOrigins[name] == ""
}

// withOrigins adds to an error where the flags are from that the operator has not typed, and which to change.
func (inv *invocation) withOrigins(err error) error {
	if _, noted := errors.AsType[*notedError](err); noted {
		return err
	}
	if _, wrong := errors.AsType[*zkwatch.WrongClusterError](err); wrong {
		return &notedError{err, fmt.Sprintf("context %s is for another cluster: check the address, or save it again with --replace", inv.context.name)}
	}
	byOrigin := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(inv.flagOrigins)) {
		if inv.has(name) && (name != "zookeeper" || !inv.addressInSettings) { // that is what --properties is for
			byOrigin[inv.flagOrigins[name]] = append(byOrigin[inv.flagOrigins[name]], "--"+name)
		}
	}
	var parts []string
	for _, origin := range slices.Sorted(maps.Keys(byOrigin)) {
		parts = append(parts, strings.Join(byOrigin[origin], ", ")+" from "+origin)
	}
	if len(parts) > 0 {
		parts[0] = "with " + parts[0]
	}
	if _, login := errors.AsType[*zkwatch.LoginError](err); login && inv.hasJAAS() {
		parts = append(parts, "most clusters can be read without authentication: --jaas "+noJAAS)
	}
	if err == nil || len(parts) == 0 {
		return err
	}
	return &notedError{err, strings.Join(parts, "; ")}
}
