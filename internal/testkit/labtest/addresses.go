package labtest

import (
	"net"
	"regexp"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
)

// ClosedAddress returns a loopback address that refuses connections until the test ends.
func ClosedAddress(t testing.TB) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })

	// Nothing listens on the client's end of a connection, and the system gives its port to no other test.
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client.LocalAddr().String()
}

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
			closed[string(address)] = ClosedAddress(t)
		}
		return []byte("://" + closed[string(address)] + `"`)
	}

	for i := range tree.Znodes {
		if z := &tree.Znodes[i]; brokerPath.MatchString(z.Path) && len(z.Data) > 0 {
			z.Data = endpointAddress.ReplaceAllFunc(z.Data, replace)
		}
	}
}
