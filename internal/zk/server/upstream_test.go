package server

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/rounds"
)

// configVariable turns this test binary into a server. The tests of go-zookeeper start a
// server with "zkServer.sh start-foreground CONFIG", and kill it.
const configVariable = "KSTATE_TEST_ZKSERVER_CONFIG"

func TestMain(m *testing.M) {
	if path := os.Getenv(configVariable); path != "" {
		if err := serveConfig(path); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// serveConfig runs a server with the settings from a ZooKeeper configuration file until
// it gets a signal. The server keeps its data on disk.
func serveConfig(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	var o ServerOptions
	port, dir := "", ""
	for in := bufio.NewScanner(file); in.Scan(); {
		key, value, _ := strings.Cut(strings.TrimSpace(in.Text()), "=")
		switch {
		case key == "clientPort":
			port = value
		case key == "dataDir":
			dir = value
		case key == "tickTime":
			millis, err := strconv.Atoi(value)
			if err != nil {
				return fmt.Errorf("%s: tickTime=%s: %w", path, value, err)
			}
			o.TickTime = time.Duration(millis) * time.Millisecond
		case strings.HasPrefix(key, "server."):
			return fmt.Errorf("%s: %s: this server is always alone", path, key)
		}
	}
	o.Log = func(line string) { fmt.Fprintln(os.Stderr, line) }
	store, err := Open(dir, Options{Log: o.Log})
	if err != nil {
		return err
	}
	defer store.Close()
	s := NewServer(store, o)
	defer s.Close()
	if _, err := s.Listen("127.0.0.1:" + port); err != nil {
		return err
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt, syscall.SIGTERM)
	<-stop
	return nil
}

// threeServers are the tests of go-zookeeper that need an ensemble.
var threeServers = []string{"TestIntegration_BasicCluster", "TestIntegration_ClientClusterFailover", "TestIntegration_NoQuorum",
	"TestIntegration_RecurringReAuthHang", "TestIntegration_DNSHostProviderReconnect", "TestIntegration_IncrementalReconfig",
	"TestIntegration_Reconfig"}

// TestTheClientsOwnSuitePasses runs the unmodified tests of go-zookeeper against our
// server. They mostly wait, so all of them run at the same time, each in its own process.
func TestTheClientsOwnSuitePasses(t *testing.T) {
	if testing.Short() || !rounds.Thorough() {
		t.Skip("builds and runs go-zookeeper's test suite: only with KSTATE_THOROUGH=1, and not in -short")
	}
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("needs the go command")
	}
	if _, err := exec.LookPath("/bin/sh"); err != nil {
		t.Skip("needs /bin/sh")
	}
	t.Parallel()
	s := newSuite(t)
	var wait sync.WaitGroup
	for _, test := range s.tests {
		wait.Go(func() { s.run(test) })
	}
	wait.Wait()
	if slices.ContainsFunc(s.tests, func(test *suiteTest) bool { return strings.Contains(test.out, "address already in use") }) {
		t.Log("two of the tests have drawn the same port: what failed runs again")
		for _, test := range s.tests {
			if !test.passed() {
				s.run(test)
			}
		}
	}
	integration := 0
	for _, test := range s.tests {
		switch {
		case !test.passed() && !lostToTheClient(test):
			t.Errorf("go-zookeeper's %s:\n%s", test.name, test.out)
		case strings.HasPrefix(test.name, "TestIntegration_"):
			integration++
		}
	}
	if integration < 21 {
		t.Errorf("%d integration tests passed, there were 21", integration)
	}
}

// suite is the test binary of go-zookeeper, set up to start our server instead of
// ZooKeeper.
type suite struct {
	dir, binary string
	env         []string
	tests       []*suiteTest
}

type suiteTest struct{ name, out string }

func (t *suiteTest) passed() bool { return strings.Contains(t.out, "\n--- PASS: "+t.name+" ") }

func newSuite(t *testing.T) *suite {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	script := fmt.Sprintf("#!/bin/sh\n%s=\"$2\" exec '%s'\n", configVariable, self)
	if err := os.WriteFile(filepath.Join(bin, "zkServer.sh"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	s := &suite{dir: bin, binary: filepath.Join(bin, "zk.test"), env: append(os.Environ(), "ZOOKEEPER_BIN_PATH="+bin)}
	if out, err := exec.Command("go", "test", "-c", "-o", s.binary, "github.com/go-zookeeper/zk").CombinedOutput(); err != nil {
		t.Fatalf("go test -c github.com/go-zookeeper/zk: %v\n%s", err, out)
	}
	list, err := exec.Command(s.binary, "-test.list", "^Test").Output()
	if err != nil {
		t.Fatalf("the tests of go-zookeeper: %v", err)
	}
	for _, name := range strings.Fields(string(list)) {
		if !slices.Contains(threeServers, name) {
			s.tests = append(s.tests, &suiteTest{name: name})
		}
	}
	return s
}

func (s *suite) run(test *suiteTest) {
	cmd := exec.Command(s.binary, "-test.v", "-test.timeout=5m", "-test.run", "^"+test.name+"$")
	cmd.Dir, cmd.Env = s.dir, s.env
	out, err := cmd.CombinedOutput()
	if test.out = "\n" + string(out); err != nil {
		test.out += err.Error()
	}
}

// lostToTheClient reports whether SlowServer has failed because of a race in the client.
// While the client waits to reconnect, it fails all requests that it has not sent yet.
// Sometimes that includes the Create that the test sends after its Delete has failed. The
// server has nothing to do with it.
func lostToTheClient(test *suiteTest) bool {
	return test.name == "TestIntegration_SlowServer" && strings.Contains(test.out, zk.ErrNoServer.Error())
}
