package cli

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"kstate/internal/config/contexts"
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
//     a cluster are dropped. The others still apply, except a digest password that goes with
//     dropped properties.
//
// Third, once the flags are filled in, checkProperties compares the address with zookeeper.connect.
//
// docs/contexts.md describes these rules for operators.

// connectionFlags have an environment variable and can be saved in a context.
var connectionFlags = joinFlags(zookeeperFlags, brokerQueryFlags, settingsFlags).
	without(contextFlag, askEverythingFlag, overrideFlag)

// clusterNamingFlags lists the connection flags that identify a cluster. The others say how to
// connect and log in.
var clusterNamingFlags = flags{zookeeperFlag, bootstrapServerFlag, propertiesFlag}

// A flagLayer maps connection flag names to their values from one source, such as the environment or a
// saved context.
type flagLayer map[string]contexts.Values

// flags returns the flags that the layer sets, sorted by name. The names must have been validated.
func (l flagLayer) flags() (list flags) {
	for _, name := range slices.Sorted(maps.Keys(l)) {
		list = append(list, connectionFlags.find(name))
	}
	return list
}

func (l flagLayer) has(f anyFlag) bool { return l[f.Name()] != nil }

// text returns a flag's values, joined with commas.
func (l flagLayer) text(f anyFlag) string { return strings.Join(l[f.Name()], ",") }

// origin names the variable, context or file that has supplied a flag's value. It returns "" if none has.
func (inv *invocation) origin(f anyFlag) string { return inv.flagOrigins[f.Name()] }

// onCommandLine reports whether a flag was given on the command line rather than by another source.
func (inv *invocation) onCommandLine(f anyFlag) bool { return inv.has(f) && inv.origin(f) == "" }

// hasContextFlag reports whether the command line itself chooses a context.
func (inv *invocation) hasContextFlag() bool {
	return inv.has(contextFlag) && inv.get(contextFlag) != contexts.None
}

// addDefaults fills in the connection flags that the command line leaves out.
func (inv *invocation) addDefaults() error {
	// A lab writes to its --zookeeper, so no variable or context may affect that connection.
	if commandName(inv.command) == "lab" && inv.has(zookeeperFlag) {
		return nil
	}

	if addressFlag, live := inv.liveAddressFlag(); live {
		return inv.addDefaultsFor(addressFlag)
	}
	if inv.hasContextFlag() {
		return inv.usageErrorf("pass only one of --context, --tree and --zookeeper-data")
	}
	return nil
}

// liveAddressFlag reports whether the command reads a live cluster, and which flag holds its
// address: --fork for the lab, and --zookeeper for other commands.
func (inv *invocation) liveAddressFlag() (addressFlag *flagHandle[string], live bool) {
	if !inv.accepts(contextFlag) {
		return nil, false
	}
	if inv.accepts(forkFlag) {
		return forkFlag, inv.has(forkFlag) || inv.hasContextFlag()
	}

	bundlesJournal := commandName(inv.command) == "bundle" && inv.has(journalFlag)
	treeFromJournal := bundlesJournal && !inv.has(zookeeperFlag) && !inv.hasContextFlag()
	readsFiles := inv.hasAny(treeFlag, zookeeperDataFlag) || treeFromJournal
	return zookeeperFlag, !readsFiles
}

// addDefaultsFor is addDefaults for a live cluster whose address belongs in the flag addressFlag.
func (inv *invocation) addDefaultsFor(addressFlag *flagHandle[string]) error {
	inv.warnUnknownVariables()
	var err error
	if inv.readOnlyByEnv, err = inv.parseReadOnlyEnv(); err != nil {
		return err
	}

	explicitAddress := inv.get(addressFlag)
	fromEnv := flagsFromEnv()
	fromContext, err := inv.chooseContext(explicitAddress, fromEnv)
	if err != nil {
		return err
	}

	// If the command line names another cluster than the environment does, the command line wins.
	if inv.hasContextFlag() {
		fromEnv = inv.envForContext(fromEnv, fromContext)
	} else if explicitAddress != "" && fromEnv.hasOtherAddress(explicitAddress) {
		inv.dropClusterVariables(fromEnv)
	}

	if err := inv.fillFlags(addressFlag, fromEnv, envVarName); err != nil {
		return err
	}
	propertiesFromContext := !inv.has(propertiesFlag)
	contextOrigin := func(anyFlag) string { return "context " + inv.savedContext.name }
	if err := inv.fillFlags(addressFlag, fromContext, contextOrigin); err != nil {
		return err
	}

	if err := inv.checkProperties(addressFlag, propertiesFromContext); err != nil {
		return err
	}
	if !sameFlag(addressFlag, zookeeperFlag) {
		return nil
	}
	return inv.addAddressFromSettings()
}

// The messages for sources that name different clusters.
const (
	msgContextNotUsed    = "context %s from %s is not used, because it has another address"
	msgContextNeedsID    = "context %s does not know its cluster's id, so it cannot be used at another address. To learn it: kstate context test %[1]s"
	msgVariablesConflict = "which cluster? %s and %s have different addresses. Unset one, or pass --context or --zookeeper"
	msgDigestNotUsed     = "%s and %s are not used, because %s has another address"
	msgVariablesNotUsed  = "the KSTATE_ variables are not used, because %s differs from context %s"
)

// chooseContext decides whether the context in --context or KSTATE_CONTEXT applies. If so, it sets
// inv.savedContext and returns the context's flags. explicitAddress is the address on the command line,
// or "".
func (inv *invocation) chooseContext(explicitAddress string, fromEnv flagLayer) (flagLayer, error) {
	variable := envVarName(contextFlag)
	name := cmp.Or(inv.get(contextFlag), os.Getenv(variable))
	if name == "" || name == contexts.None {
		return nil, nil
	}
	chosenByEnv := !inv.has(contextFlag)

	c, savedFlags, err := loadContext(name)
	if err != nil && chosenByEnv {
		return nil, fmt.Errorf("%s: %w", variable, err)
	}
	if err != nil {
		return nil, err
	}

	savedAddress := savedFlags.text(zookeeperFlag)
	atOtherAddress := explicitAddress != "" && !sameAddress(explicitAddress, savedAddress)
	switch {
	case atOtherAddress && chosenByEnv:
		inv.notify(fmt.Sprintf(msgContextNotUsed, name, variable))
		if c.readOnly { // the address may still lead to the same cluster
			inv.readOnlyContext = name
		}
		return nil, nil
	case atOtherAddress && c.clusterID == "":
		return nil, inv.usageErrorf(msgContextNeedsID, name)
	case explicitAddress == "" && chosenByEnv && fromEnv.hasOtherAddress(savedAddress):
		return nil, inv.usageErrorf(msgVariablesConflict, variable, envVarName(zookeeperFlag))
	}

	inv.useContext(c)
	return savedFlags, nil
}

// dropClusterVariables removes the variables that name another cluster than the command line does.
func (inv *invocation) dropClusterVariables(fromEnv flagLayer) {
	// The properties may be what turns TLS on, and without TLS a digest password is sent in the clear.
	if fromEnv.has(propertiesFlag) && fromEnv.has(zookeeperDigestFlag) {
		inv.notify(fmt.Sprintf(msgDigestNotUsed,
			envVarName(propertiesFlag), envVarName(zookeeperDigestFlag), envVarName(zookeeperFlag)))
		delete(fromEnv, zookeeperDigestFlag.Name())
	}

	for _, flag := range clusterNamingFlags {
		delete(fromEnv, flag.Name())
	}
}

// envForContext returns the environment's flags, or nil if they name another cluster than --context
// does. The environment's credentials are then meant for that other cluster too.
func (inv *invocation) envForContext(fromEnv, fromContext flagLayer) flagLayer {
	for _, flag := range clusterNamingFlags {
		if !fromEnv.has(flag) {
			continue
		}

		envValue, contextValue := fromEnv.text(flag), fromContext.text(flag)
		same := envValue == contextValue || (sameFlag(flag, zookeeperFlag) && sameAddress(envValue, contextValue))
		if !same {
			inv.notify(fmt.Sprintf(msgVariablesNotUsed, envVarName(flag), inv.savedContext.name))
			return nil
		}
	}
	return fromEnv
}

// fillFlags copies a layer's values to the command's flags that no earlier source has set. The
// layer's --zookeeper goes into addressFlag. origin names the source of a value, for messages.
func (inv *invocation) fillFlags(addressFlag *flagHandle[string], layer flagLayer, origin func(anyFlag) string) error {
	// An earlier source's --zookeeper-only overrules the flags that would query the brokers.
	onlyZooKeeper := inv.has(zookeeperOnlyFlag)

	for _, inLayer := range layer.flags() {
		target := inLayer
		if sameFlag(inLayer, zookeeperFlag) {
			target = addressFlag
		}

		// A boolean flag that an earlier source has turned off has an origin, but no value.
		if !inv.accepts(target) || inv.has(target) || inv.origin(target) != "" {
			continue
		}
		if onlyZooKeeper && queryFlags.contains(target) {
			continue
		}

		values, err := parseFlagValues(valueOf(lookupFlag(inv.command, target)).flagSpec, layer[inLayer.Name()])
		if err != nil {
			return inv.usageErrorf("%s: --%s %v", origin(inLayer), inLayer.Name(), err)
		}
		inv.set(target, values...)
		inv.flagOrigins[target.Name()] = origin(inLayer)
	}

	// Otherwise, those flags overrule it.
	if inv.hasAny(queryFlags...) {
		delete(inv.flagValues, zookeeperOnlyFlag.Name())
	}
	return nil
}
