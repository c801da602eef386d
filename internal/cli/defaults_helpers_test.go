package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// These helpers test how kstate completes a command line from KSTATE_ variables and saved contexts.

const savedPassword = "hush"

// savedContexts is the tests' contexts file. The last two contexts are invalid.
const savedContexts = `{"version": 1, "contexts": {
		"prod": {"cluster_id": "P", "read_only": true, "flags": {"zookeeper": "p1,p2", "bootstrap-server": "pb:1", "read-rate": 1}},
		"tls": {"flags": {"zookeeper": "t", "zookeeper-tls": true}},
		"typo": {"flags": {"zookeeper": "t", "yes": true}},
		"secret": {"flags": {"zookeeper": "t", "zookeeper-digest": "u:hush"}}}}`

func useSavedContexts(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	if err := os.MkdirAll(filepath.Dir(contextsFile), 0o700); err != nil {
		t.Fatal(err)
	}
	mustWriteFile(t, contextsFile, savedContexts)
}

// resolvedFlags are what a command would connect with. A flag that isn't set is empty.
type resolvedFlags struct {
	zooKeeper, fork, bootstrapServer, readRate, tls string

	context, clusterID string
	readOnly           bool
}

// prodFlags are what the context prod resolves to.
var prodFlags = resolvedFlags{
	zooKeeper: "p1,p2", bootstrapServer: "pb:1", readRate: "1",
	context: "prod", clusterID: "P", readOnly: true,
}

type variables map[string]string

type defaultsCase struct {
	name string
	env  variables
	args string

	wantCommand string
	want        resolvedFlags
	wantWarning string // part of the warning; if empty, there must be none
	wantErr     string // part of the error; if set, the other expectations don't apply
}

func runDefaultsCases(t *testing.T, tests []defaultsCase) {
	useSavedContexts(t)
	for _, tt := range tests {
		t.Run(tt.name, tt.run)
	}
}

func (tt defaultsCase) run(t *testing.T) {
	for name, value := range tt.env {
		t.Setenv(name, value)
	}
	inv := mustParseArgs(t, tt.args)
	var warnings strings.Builder
	inv.console.err = &warnings

	err := inv.addDefaults()

	if tt.wantErr != "" {
		if err == nil {
			t.Fatalf("got no error, want %q", tt.wantErr)
		}
		checkContains(t, "the error", err.Error(), tt.wantErr)
		checkOmits(t, "the error", err.Error(), savedPassword)
		return
	}
	if err != nil {
		t.Fatal(err)
	}

	if got := commandName(inv.command); got != tt.wantCommand {
		t.Errorf("got command %q, want %q", got, tt.wantCommand)
	}
	if got := resolvedFlagsOf(t, inv); got != tt.want {
		t.Errorf("settings:\n got %+v\nwant %+v", got, tt.want)
	}
	if tt.wantWarning == "" && warnings.Len() > 0 {
		t.Errorf("got warning %q, want none", &warnings)
	}
	checkContains(t, "the warnings", warnings.String(), tt.wantWarning)
	checkOmits(t, "the warnings", warnings.String(), savedPassword)
}

func mustParseArgs(t *testing.T, args string) *invocation {
	t.Helper()
	root := commands()
	command, flags, err := root.Find(normalizeArgs(root, strings.Fields(args)))
	if err != nil {
		t.Fatal(err)
	}
	if err := command.ParseFlags(flags); err != nil {
		t.Fatal(err)
	}
	return newInvocation(command, nil)
}

func resolvedFlagsOf(t *testing.T, inv *invocation) resolvedFlags {
	valueOf := func(flag anyFlag) string {
		if !inv.has(flag) {
			return ""
		}
		values := inv.rawValues(flag)
		last := values[len(values)-1]
		if last == "" {
			t.Errorf("--%s is set, but empty", flag.Name())
		}
		return last
	}
	return resolvedFlags{
		zooKeeper:       valueOf(zookeeperFlag),
		fork:            valueOf(forkFlag),
		bootstrapServer: valueOf(bootstrapServerFlag),
		readRate:        valueOf(readRateFlag),
		tls:             valueOf(tlsFlag),
		context:         inv.savedContext.name,
		clusterID:       inv.savedContext.clusterID,
		readOnly:        inv.readOnly(),
	}
}
