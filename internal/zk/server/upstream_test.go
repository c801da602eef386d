package server

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/rounds"
)

// This file runs go-zookeeper's own, unmodified test suite against our server. That suite starts
// ZooKeeper with "zkServer.sh start-foreground CONFIG". Here, zkServer.sh is a script that runs this
// test binary as a server (see process_test.go).

// ensembleTests are skipped, because they need several servers.
var ensembleTests = []string{
	"TestIntegration_BasicCluster",
	"TestIntegration_ClientClusterFailover",
	"TestIntegration_NoQuorum",
	"TestIntegration_RecurringReAuthHang",
	"TestIntegration_DNSHostProviderReconnect",
	"TestIntegration_IncrementalReconfig",
	"TestIntegration_Reconfig",
}

func TestGoZookeeperSuitePasses(t *testing.T) {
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
	suite := buildUpstreamSuite(t)

	// The tests mostly wait, so run them all at once, each in its own process.
	var running sync.WaitGroup
	for _, test := range suite.tests {
		running.Go(func() { suite.run(test) })
	}
	running.Wait()

	if slices.ContainsFunc(suite.tests, (*upstreamTest).hadPortConflict) {
		t.Log("two tests chose the same port, so the failed tests run again")
		for _, test := range suite.tests {
			if !test.passed() {
				suite.run(test)
			}
		}
	}

	integrationTests := 0
	for _, test := range suite.tests {
		if !test.passed() && !test.hitClientRace() {
			t.Errorf("go-zookeeper's %s failed:\n%s", test.name, test.output)
		} else if strings.HasPrefix(test.name, "TestIntegration_") {
			integrationTests++
		}
	}
	if integrationTests < 21 {
		t.Errorf("%d integration tests passed, want at least 21", integrationTests)
	}
}

// An upstreamSuite is go-zookeeper's compiled test binary.
type upstreamSuite struct {
	dir    string // holds the binary and zkServer.sh
	binary string
	tests  []*upstreamTest
}

func buildUpstreamSuite(t *testing.T) *upstreamSuite {
	t.Helper()
	dir := t.TempDir()
	suite := &upstreamSuite{dir: dir, binary: filepath.Join(dir, "zk.test")}

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	script := fmt.Sprintf("#!/bin/sh\n%s=\"$2\" exec '%s'\n", configVariable, self)
	if err := os.WriteFile(filepath.Join(dir, "zkServer.sh"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}

	output, err := exec.Command("go", "test", "-c", "-o", suite.binary, "github.com/go-zookeeper/zk").CombinedOutput()
	if err != nil {
		t.Fatalf("go test -c github.com/go-zookeeper/zk: %v\n%s", err, output)
	}

	names, err := exec.Command(suite.binary, "-test.list", "^Test").Output()
	if err != nil {
		t.Fatalf("listing go-zookeeper's tests: %v", err)
	}
	for name := range strings.FieldsSeq(string(names)) {
		if !slices.Contains(ensembleTests, name) {
			suite.tests = append(suite.tests, &upstreamTest{name: name})
		}
	}
	return suite
}

// run runs one test and stores its output.
func (s *upstreamSuite) run(test *upstreamTest) {
	cmd := exec.Command(s.binary, "-test.v", "-test.timeout=5m", "-test.run", "^"+test.name+"$")
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "ZOOKEEPER_BIN_PATH="+s.dir)

	output, err := cmd.CombinedOutput()
	test.output = "\n" + string(output)
	if err != nil {
		test.output += err.Error()
	}
}

type upstreamTest struct {
	name   string
	output string // of the last run
}

func (u *upstreamTest) passed() bool {
	return strings.Contains(u.output, "\n--- PASS: "+u.name+" ")
}

func (u *upstreamTest) hadPortConflict() bool {
	return strings.Contains(u.output, "address already in use")
}

// hitClientRace reports whether SlowServer failed because of a race in the client, which is not the
// server's fault. While the client waits to reconnect, it fails all unsent requests. Sometimes that
// includes the Create that the test sends after its Delete has failed.
func (u *upstreamTest) hitClientRace() bool {
	return u.name == "TestIntegration_SlowServer" && strings.Contains(u.output, zk.ErrNoServer.Error())
}
