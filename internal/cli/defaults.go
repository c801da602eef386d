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

// A connection flag gets its value from the first of these sources that has one:
//
//  1. the command line;
//  2. an environment variable, such as KSTATE_ZOOKEEPER;
//  3. a saved context, chosen by --context or KSTATE_CONTEXT;
//  4. for the address only, zookeeper.connect in --properties or --override.
//
// The sources may describe different clusters, and mixing them could reach one that the operator
// didn't mean. In a conflict, the command line decides. If it doesn't name a cluster, kstate
// refuses to guess. addDefaultsFor applies that principle in three steps.
//
// First, chooseContext compares the context's address with the others:
//
//   - If the command line has another address, KSTATE_CONTEXT is ignored, except that a read-only
//     context still forbids writes.
//   - A context in --context is used at another address, provided that it has a cluster id for the
//     connection to verify.
//   - If only KSTATE_CONTEXT and KSTATE_ZOOKEEPER give an address and they differ, that is an error.
//
// Second, the variables for connection flags are dropped if they describe another cluster:
//
//   - With --context, all of them are dropped if one that names a cluster differs from the context.
//   - Otherwise, if KSTATE_ZOOKEEPER differs from the address on the command line, those that name
//     a cluster are dropped. The others, such as credentials, still apply.
//
// Third, once the flags are filled in, checkProperties compares the address with zookeeper.connect.
//
// docs/dev/security.md describes these rules for operators.

// connectionFlags returns the flags that have an environment variable and can be saved in a context.
func connectionFlags() flags {
	all := slices.Concat(zookeeperFlags(), brokerQueryFlags(), settingsFlags())
	return slices.DeleteFunc(all, func(f *pflag.Flag) bool {
		return f.Name == "context" || f.Name == "ask-everything" || f.Name == "override"
	})
}

// clusterNamingFlags lists the connection flags that identify a cluster. The others say how to
// connect and log in.
var clusterNamingFlags = []string{"zookeeper", "bootstrap-server", "properties"}

// A flagLayer maps connection flag names to their values from one source, such as the environment or a
// saved context.
type flagLayer map[string]contexts.Values

// text returns a flag's values, joined with commas.
func (l flagLayer) text(flag string) string { return strings.Join(l[flag], ",") }

// onCommandLine reports whether a flag was given on the command line rather than by another source.
func (inv *invocation) onCommandLine(name string) bool {
	return inv.has(name) && inv.flagOrigins[name] == ""
}

// hasContextFlag reports whether the command line itself chooses a context.
func (inv *invocation) hasContextFlag() bool {
	return inv.has("context") && inv.text("context") != contexts.None
}

// addDefaults fills in the connection flags that the command line leaves out.
func (inv *invocation) addDefaults() error {
	// A lab writes to its --zookeeper, so no variable or context may affect that connection.
	if commandName(inv.command) == "lab" && inv.has("zookeeper") {
		return nil
	}

	if addressFlag := inv.addressFlag(); addressFlag != "" {
		return inv.addDefaultsFor(addressFlag)
	}
	if inv.hasContextFlag() {
		return inv.usageErrorf("pass only one of --context, --tree and --zookeeper-data")
	}
	return nil
}

// addressFlag returns the name of the flag for the address of the command's live cluster. That is
// "fork" for the lab and "zookeeper" for other commands. It returns "" if there is no live cluster.
func (inv *invocation) addressFlag() string {
	if !inv.accepts("context") {
		return ""
	}
	if inv.accepts("fork") {
		if inv.has("fork") || inv.hasContextFlag() {
			return "fork"
		}
		return ""
	}

	bundlesJournal := commandName(inv.command) == "bundle" && inv.has("journal")
	treeFromJournal := bundlesJournal && !inv.has("zookeeper") && !inv.hasContextFlag()
	if inv.hasAny("tree", "zookeeper-data") || treeFromJournal {
		return ""
	}
	return "zookeeper"
}

// addDefaultsFor is addDefaults for a live cluster whose address belongs in the flag addressFlag.
func (inv *invocation) addDefaultsFor(addressFlag string) error {
	inv.warnUnknownVariables()
	var err error
	if inv.readOnlyByEnv, err = inv.parseReadOnlyEnv(); err != nil {
		return err
	}

	explicitAddress := inv.text(addressFlag)
	fromEnv := flagsFromEnv()
	fromContext, err := inv.chooseContext(explicitAddress, fromEnv)
	if err != nil {
		return err
	}

	// If the command line names another cluster than the environment does, the command line wins.
	if inv.hasContextFlag() {
		fromEnv = inv.envForContext(fromEnv, fromContext)
	} else if explicitAddress != "" && fromEnv.hasOtherAddress(explicitAddress) {
		for _, flag := range clusterNamingFlags {
			delete(fromEnv, flag)
		}
	}

	if err := inv.fillFlags(addressFlag, fromEnv, envVarName); err != nil {
		return err
	}
	propertiesFromContext := !inv.has("properties")
	contextOrigin := func(string) string { return "context " + inv.savedContext.name }
	if err := inv.fillFlags(addressFlag, fromContext, contextOrigin); err != nil {
		return err
	}

	if err := inv.checkProperties(addressFlag, propertiesFromContext); err != nil {
		return err
	}
	if addressFlag != "zookeeper" {
		return nil
	}
	return inv.addAddressFromSettings()
}

// chooseContext decides whether the context in --context or KSTATE_CONTEXT applies. If so, it sets
// inv.context and returns the context's flags. explicitAddress is the address on the command line,
// or "".
func (inv *invocation) chooseContext(explicitAddress string, fromEnv flagLayer) (flagLayer, error) {
	variable := envVarName("context")
	name := cmp.Or(inv.text("context"), os.Getenv(variable))
	if name == "" || name == contexts.None {
		return nil, nil
	}
	chosenByEnv := !inv.has("context")

	c, savedFlags, err := loadContext(name)
	if err != nil && chosenByEnv {
		return nil, fmt.Errorf("%s: %w", variable, err)
	}
	if err != nil {
		return nil, err
	}

	savedAddress := savedFlags.text("zookeeper")
	atOtherAddress := explicitAddress != "" && !sameAddress(explicitAddress, savedAddress)
	switch {
	case atOtherAddress && chosenByEnv:
		inv.notify(fmt.Sprintf("context %s from %s is not used, because it has another address", name, variable))
		if c.readOnly { // the address may still lead to the same cluster
			inv.readOnlyContext = name
		}
		return nil, nil
	case atOtherAddress && c.clusterID == "":
		return nil, inv.usageErrorf("context %s does not know its cluster's id, so it cannot be used at another address. To learn it: kstate context test %[1]s", name)
	case explicitAddress == "" && chosenByEnv && fromEnv.hasOtherAddress(savedAddress):
		return nil, inv.usageErrorf("which cluster? %s and %s have different addresses. Unset one, or pass --context or --zookeeper",
			variable, envVarName("zookeeper"))
	}

	inv.useContext(c)
	return savedFlags, nil
}

// envForContext returns the environment's flags, or nil if they name another cluster than --context
// does. The environment's credentials are then meant for that other cluster too.
func (inv *invocation) envForContext(fromEnv, fromContext flagLayer) flagLayer {
	for _, flag := range clusterNamingFlags {
		if fromEnv[flag] == nil {
			continue
		}

		envValue, contextValue := fromEnv.text(flag), fromContext.text(flag)
		same := envValue == contextValue || (flag == "zookeeper" && sameAddress(envValue, contextValue))
		if !same {
			inv.notify(fmt.Sprintf("the KSTATE_ variables are not used, because %s differs from context %s", envVarName(flag), inv.savedContext.name))
			return nil
		}
	}
	return fromEnv
}

// fillFlags copies a layer's values to the command's flags that no earlier source has set. The
// layer's "zookeeper" goes into addressFlag. origin names the source of a value, for messages.
func (inv *invocation) fillFlags(addressFlag string, layer flagLayer, origin func(flag string) string) error {
	for _, layerName := range slices.Sorted(maps.Keys(layer)) {
		name := layerName
		if layerName == "zookeeper" {
			name = addressFlag
		}

		// A boolean flag that an earlier source has turned off has an origin, but no value.
		flag := inv.command.Flags().Lookup(name)
		if flag == nil || inv.has(name) || inv.flagOrigins[name] != "" {
			continue
		}

		values, err := parseFlagValues(flag, layer[layerName])
		if err != nil {
			return inv.usageErrorf("%s: --%s %v", origin(layerName), layerName, err)
		}
		inv.flagValues[name] = values
		inv.flagOrigins[name] = origin(layerName)
	}
	return nil
}

// parseFlagValues validates values from a layer, and returns them as the parser would have stored
// them. A boolean flag that is false has no value. f itself is not changed.
func parseFlagValues(f *pflag.Flag, values contexts.Values) ([]string, error) {
	scratch := *valueOf(f)
	scratch.values = nil
	if len(values) > 1 && !scratch.repeatable {
		return nil, errors.New("takes only one value")
	}

	for _, text := range values {
		if scratch.placeholder == boolKind {
			on, err := strconv.ParseBool(text)
			if err != nil {
				return nil, errors.New("must be true or false")
			}
			if !on {
				continue
			}
			text = "true"
		}
		if err := scratch.Set(text); err != nil {
			return nil, err
		}
	}
	return scratch.values, nil
}

// checkProperties compares the address in use with zookeeper.connect in the broker settings. If
// they may be different clusters, it warns or returns an error rather than guess.
//
// One cluster can have several addresses. The operator confirms that by passing the address on the
// command line, or by saving it in a context together with the file. propertiesFromContext is true
// unless --properties came from the command line or the environment.
func (inv *invocation) checkProperties(addressFlag string, propertiesFromContext bool) error {
	// If neither the address nor the file is from a variable or a context, the operator chose both.
	nothingImplicit := inv.onCommandLine(addressFlag) && inv.flagOrigins["properties"] == ""
	if !inv.has(addressFlag) || nothingImplicit {
		return nil
	}

	broker, _, err := connectionSettings(inv)
	if err != nil {
		return err
	}

	// zookeeper.connect is not in use, so it may be unresolvable or invalid. An invalid one must
	// not be printed, because it may contain a password.
	connect, _ := broker.Resolved(config.ZooKeeperConnect)
	if _, err := zkwatch.ParseServers(trimServerComma(connect)); err != nil {
		return nil
	}

	address := inv.text(addressFlag)
	unchangedSinceSaved := sameAddress(connect, inv.savedContext.connect)
	if sameAddress(connect, address) || unchangedSinceSaved {
		return nil
	}

	setting, _ := broker.Lookup(config.ZooKeeperConnect)
	switch {
	case propertiesFromContext && setting.Source != config.OverrideSource:
		// The context's own file has changed since the context was saved.
		inv.notify(fmt.Sprintf("context %s uses %s, but zookeeper.connect in %s is %s. If the cluster has moved, save the context again with --replace",
			inv.savedContext.name, address, inv.text("properties"), connect))
	case sharesServer(connect, address):
		// Addresses with a common server and the same chroot count as the same cluster.
	case inv.onCommandLine(addressFlag):
		// The operator chose the address, but may have forgotten the file in a variable or context.
		inv.notify(fmt.Sprintf("the settings in %s are used at %s, although their zookeeper.connect is %s",
			inv.flagOrigins["properties"], address, connect))
	default:
		// The address is from a variable or a context, so nothing says which cluster is meant.
		return inv.usageErrorf("which cluster? zookeeper.connect in %s and %s have different addresses: %s and %s. If they are the same cluster, add --%s %[4]s",
			setting.Source, inv.flagOrigins[addressFlag], connect, address, addressFlag)
	}
	return nil
}

// hasOtherAddress reports whether the layer has a ZooKeeper address that differs from address.
func (l flagLayer) hasOtherAddress(address string) bool {
	return l["zookeeper"] != nil && !sameAddress(l.text("zookeeper"), address)
}

// sameAddress reports whether two ZooKeeper addresses have the same servers and the same chroot.
func sameAddress(a, b string) bool {
	x, errX := zkwatch.ParseServers(trimServerComma(a))
	y, errY := zkwatch.ParseServers(trimServerComma(b))
	if errX != nil || errY != nil {
		return false
	}

	slices.Sort(x.Servers)
	slices.Sort(y.Servers)
	return x.String() == y.String()
}

// sharesServer reports whether two ZooKeeper addresses have a server in common and the same chroot.
func sharesServer(a, b string) bool {
	x, errX := zkwatch.ParseServers(trimServerComma(a))
	y, errY := zkwatch.ParseServers(trimServerComma(b))
	if errX != nil || errY != nil || x.Chroot != y.Chroot {
		return false
	}
	return slices.ContainsFunc(x.Servers, func(server string) bool { return slices.Contains(y.Servers, server) })
}

// withOrigins adds a note to err about the connection flags that weren't on the command line, and
// about what to change. Otherwise the operator might not know that a variable or context was used.
func (inv *invocation) withOrigins(err error) error {
	if err == nil || hasType[*notedError](err) {
		return err
	}
	if hasType[*zkwatch.WrongClusterError](err) {
		note := fmt.Sprintf("context %s is for another cluster: check the address, or save it again with --replace", inv.savedContext.name)
		return &notedError{error: err, note: note}
	}

	var notes []string
	if origins := inv.describeOrigins(); origins != "" {
		notes = append(notes, "with "+origins)
	}
	if hasType[*zkwatch.LoginError](err) && inv.hasJAAS() {
		notes = append(notes, "most clusters can be read without authentication: --jaas "+noJAAS)
	}
	if len(notes) == 0 {
		return err
	}
	return &notedError{error: err, note: strings.Join(notes, "; ")}
}

// describeOrigins lists the flags from other sources than the command line, as in
// "--jaas from KSTATE_JAAS; --properties, --zookeeper from context prod". It returns "" if there are none.
func (inv *invocation) describeOrigins() string {
	flagsByOrigin := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(inv.flagOrigins)) {
		// An address from --properties is no surprise, because that is what the flag is for.
		fromProperties := name == "zookeeper" && inv.addressInSettings
		if inv.has(name) && !fromProperties {
			origin := inv.flagOrigins[name]
			flagsByOrigin[origin] = append(flagsByOrigin[origin], "--"+name)
		}
	}

	var parts []string
	for _, origin := range slices.Sorted(maps.Keys(flagsByOrigin)) {
		parts = append(parts, strings.Join(flagsByOrigin[origin], ", ")+" from "+origin)
	}
	return strings.Join(parts, "; ")
}
