package realkafka

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// properties returns settings as a Java properties file, sorted by key.
func properties(conf map[string]string) string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(conf)) {
		fmt.Fprintf(&b, "%s=%s\n", k, strings.ReplaceAll(conf[k], `\`, `\\`))
	}
	return b.String()
}

// A dead broker keeps its port. So ports are below the range from which the kernel takes
// those of outgoing connections: otherwise a client that tries to reach the dead broker
// could get the broker's own port.
const (
	lowestPort  = 15000
	portRange   = "/proc/sys/net/ipv4/ip_local_port_range"
	defaultTop  = 32768
	portsToTry  = 200
	smallestGap = 1000
)

var ports = struct {
	sync.Mutex
	given map[int]bool
}{given: map[int]bool{}}

// freePort returns a free loopback port that it has not returned before.
func freePort(t testing.TB) int {
	t.Helper()
	top := defaultTop
	if data, err := os.ReadFile(portRange); err == nil {
		var low int
		if _, err := fmt.Sscan(string(data), &low); err == nil && low > lowestPort+smallestGap {
			top = low
		}
	}
	ports.Lock()
	defer ports.Unlock()
	var last error
	for range portsToTry {
		port := lowestPort + rand.IntN(top-lowestPort)
		if ports.given[port] {
			continue
		}
		l, err := net.Listen("tcp", loopback(port))
		if err != nil {
			last = err
			continue
		}
		l.Close()
		ports.given[port] = true
		return port
	}
	t.Fatalf("find a free loopback port: %d tries, the last: %v", portsToTry, last)
	return 0
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

// WriteFile creates a file that only its owner may read, and returns its path.
func WriteFile(t testing.TB, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
