package labtest

import (
	"regexp"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/system"
	"kstate/model/znode"
)

var (
	brokerPath      = regexp.MustCompile(znode.BrokerIDsPath + `/\d+$`) // below any chroot
	endpointAddress = regexp.MustCompile(`://[^"]*:\d+"`)               // in a registration
)

// closeBrokerAddresses replaces the brokers' addresses in a tree with closed ones on loopback. kstate queries
// the brokers of a live cluster, and no test may send it to a host that a file names.
func closeBrokerAddresses(t testing.TB, tree *state.File) {
	closed := map[string]string{}
	replace := func(address []byte) []byte {
		if closed[string(address)] == "" {
			closed[string(address)] = system.ClosedAddress(t)
		}
		return []byte("://" + closed[string(address)] + `"`)
	}

	for i := range tree.Znodes {
		if z := &tree.Znodes[i]; brokerPath.MatchString(z.Path) && len(z.Data) > 0 {
			z.Data = endpointAddress.ReplaceAllFunc(z.Data, replace)
		}
	}
}
