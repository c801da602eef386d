package cli

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/zkwatch"
)

// Flags, variables, contexts and a broker's settings can each give a ZooKeeper address. This file
// compares those addresses, so that kstate doesn't use one cluster's settings with another cluster.

// The messages of checkProperties.
const (
	msgContextFileChanged    = "context %s uses %s, but zookeeper.connect in %s is %s. If the cluster has moved, save the context again with --replace"
	msgSettingsUsedElsewhere = "the settings in %s are used at %s, although their zookeeper.connect is %s"
	msgAddressesConflict     = "which cluster? zookeeper.connect in %s and %s have different addresses: %s and %s. If they are the same cluster, add --%s %[4]s"
)

// checkProperties compares the address in use with zookeeper.connect in the broker settings. If
// they may be different clusters, it warns or returns an error rather than guess.
//
// One cluster can have several addresses. The operator confirms that by passing the address on the
// command line, or by saving it in a context together with the file. propertiesFromContext is true
// unless --properties came from the command line or the environment.
func (inv *invocation) checkProperties(addressFlag *flagHandle[string], propertiesFromContext bool) error {
	// If neither the address nor the file is from a variable or a context, the operator chose both.
	nothingImplicit := inv.onCommandLine(addressFlag) && inv.origin(propertiesFlag) == ""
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

	address := inv.get(addressFlag)
	unchangedSinceSaved := sameAddress(connect, inv.savedContext.connect)
	if sameAddress(connect, address) || unchangedSinceSaved {
		return nil
	}

	setting, _ := broker.Lookup(config.ZooKeeperConnect)
	switch {
	case propertiesFromContext && setting.Source != config.OverrideSource:
		// The context's own file has changed since the context was saved.
		inv.notify(fmt.Sprintf(msgContextFileChanged, inv.savedContext.name, address, inv.get(propertiesFlag), connect))
	case sharesServer(connect, address):
		// Addresses with a common server and the same chroot count as the same cluster.
	case inv.onCommandLine(addressFlag):
		// The operator chose the address, but may have forgotten the file in a variable or context.
		inv.notify(fmt.Sprintf(msgSettingsUsedElsewhere, inv.origin(propertiesFlag), address, connect))
	default:
		// The address is from a variable or a context, so nothing says which cluster is meant.
		return inv.usageErrorf(msgAddressesConflict,
			setting.Source, inv.origin(addressFlag), connect, address, addressFlag.Name())
	}
	return nil
}

// hasOtherAddress reports whether the layer has a ZooKeeper address that differs from address.
func (l flagLayer) hasOtherAddress(address string) bool {
	return l.has(zookeeperFlag) && !sameAddress(l.text(zookeeperFlag), address)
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
