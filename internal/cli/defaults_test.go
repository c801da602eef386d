package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// A connection flag can come from the command line, a KSTATE_ variable, a saved context or a
// properties file. This test checks which source wins. It connects to nothing.
//
// A case's line is a shell command whose variables lack their KSTATE_ prefix. Its result is summarized
// as the command, its connection flags, the context with its cluster ID, and whether it is read-only:
//
//	line: CONTEXT=tls READ_RATE=2 kstate state
//	want: state zookeeper=t read-rate=2 zookeeper-tls=true in tls/

// savedContexts is the test's contexts file. The last two contexts are invalid.
const savedContexts = `{"version": 1, "contexts": {
		"prod": {"cluster_id": "P", "read_only": true, "flags": {"zookeeper": "p1,p2", "bootstrap-server": "pb:1", "read-rate": 1}},
		"tls": {"flags": {"zookeeper": "t", "zookeeper-tls": true}},
		"typo": {"flags": {"zookeeper": "t", "yes": true}},
		"secret": {"flags": {"zookeeper": "t", "zookeeper-digest": "u:hush"}}}}`

func TestConnectionFlagPrecedence(t *testing.T) {
	contextsFile := clitest.UseTempContexts(t)
	if err := os.MkdirAll(filepath.Dir(contextsFile), 0o700); err != nil {
		t.Fatal(err)
	}
	mustWriteFile(t, contextsFile, savedContexts)
	properties := writeTempFile(t, "server.properties", "zookeeper.connect=e:2181\n")

	const prod = "zookeeper=p1,p2 bootstrap-server=pb:1 read-rate=1 in prod/P read-only"
	tests := []struct {
		name, line  string
		want        string // the summary, or "refused" for an error
		wantMessage string // part of the warning or error; if empty, there must be none
	}{
		{
			name: "variables only", line: "ZOOKEEPER=e READ_RATE=2 ZOOKEEPER_TLS=1 kstate state",
			want: "state zookeeper=e read-rate=2 zookeeper-tls=true",
		},
		{
			name: "flag beats variable", line: "ZOOKEEPER=e READ_RATE=2 kstate state --read-rate 3",
			want: "state zookeeper=e read-rate=3",
		},
		{name: "context after the command", line: "kstate state --context prod", want: "state " + prod},
		{name: "context before the command", line: "kstate --context prod state", want: "state " + prod},
		{name: "context without a command", line: "kstate --context=prod --ascii", want: "observe " + prod},
		{name: "context from a variable", line: "CONTEXT=prod kstate state", want: "state " + prod},
		{
			name: "context flag beats its variable", line: "CONTEXT=tls kstate state --context prod",
			want: "state " + prod,
		},
		{name: "context none", line: "CONTEXT=prod kstate state --context none", want: "state"},
		{
			name: "variable beats context", line: "CONTEXT=tls READ_RATE=2 ZOOKEEPER_TLS=false kstate state",
			want: "state zookeeper=t read-rate=2 in tls/",
		},

		// Two clusters are named, and their addresses must not be mixed.
		{
			name: "flag differs from variable",
			line: "ZOOKEEPER=e BOOTSTRAP_SERVER=eb:1 READ_RATE=2 kstate state --zookeeper f",
			want: "state zookeeper=f read-rate=2",
		},
		{
			name: "flag only adds the default port",
			line: "ZOOKEEPER=e BOOTSTRAP_SERVER=eb:1 kstate state --zookeeper e:2181",
			want: "state zookeeper=e:2181 bootstrap-server=eb:1",
		},
		{
			name: "context flag differs from ZooKeeper variable",
			line: "ZOOKEEPER=e READ_RATE=2 kstate state --context prod",
			want: "state " + prod, wantMessage: "KSTATE_ZOOKEEPER differs from context prod",
		},
		{
			name: "context flag differs from broker variable",
			line: "BOOTSTRAP_SERVER=eb:1 kstate state --context prod",
			want: "state " + prod, wantMessage: "KSTATE_BOOTSTRAP_SERVER differs",
		},
		{
			name: "two variables differ", line: "ZOOKEEPER=e CONTEXT=prod kstate state",
			want: "refused", wantMessage: "KSTATE_CONTEXT and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name: "flag differs from context variable", line: "CONTEXT=prod kstate state --zookeeper f",
			want: "state zookeeper=f read-only", wantMessage: "context prod from KSTATE_CONTEXT is not used",
		},
		{
			name: "flag reorders the context's servers", line: "CONTEXT=prod kstate state --zookeeper p2:2181,p1",
			want: "state " + strings.Replace(prod, "p1,p2", "p2:2181,p1", 1),
		},
		{
			name: "other address for a context with an ID", line: "kstate state --context prod --zookeeper p3",
			want: "state " + strings.Replace(prod, "p1,p2", "p3", 1),
		},
		{
			name: "other address for a context without an ID", line: "kstate state --context tls --zookeeper f",
			want: "refused", wantMessage: "does not know its cluster's id",
		},

		// zookeeper.connect names a cluster too.
		{
			name: "file differs from variable", line: "ZOOKEEPER=f kstate state --properties " + properties,
			want: "refused", wantMessage: "and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name: "file differs from context variable", line: "CONTEXT=prod kstate state --properties " + properties,
			want: "refused", wantMessage: "and context prod have different addresses",
		},
		{
			name: "override differs from variable", line: "ZOOKEEPER=f kstate control --override zookeeper.connect=e",
			want: "refused", wantMessage: "and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name: "default file alone", line: "PROPERTIES=" + properties + " kstate state",
			want: "state zookeeper=e:2181",
		},
		{
			name: "file agrees with variable", line: "ZOOKEEPER=e kstate state --properties " + properties,
			want: "state zookeeper=e",
		},
		{
			name: "file differs from context flag", line: "kstate state --context prod --properties " + properties,
			want: "refused", wantMessage: "If they are the same cluster, add --zookeeper p1,p2",
		},
		{
			name: "flag settles the conflict",
			line: "kstate state --context prod --zookeeper p1,p2 --properties " + properties,
			want: "state " + prod,
		},
		{
			name: "default file differs from context",
			line: "CONTEXT=prod PROPERTIES=" + properties + " kstate state",
			want: "refused", wantMessage: "and context prod have different addresses",
		},
		{
			name: "default file differs from variable",
			line: "ZOOKEEPER=f PROPERTIES=" + properties + " kstate state",
			want: "refused", wantMessage: "and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name: "default file shares a server", line: "ZOOKEEPER=e,f PROPERTIES=" + properties + " kstate state",
			want: "state zookeeper=e,f",
		},
		{
			name: "default file has another chroot",
			line: "ZOOKEEPER=e/other PROPERTIES=" + properties + " kstate state",
			want: "refused", wantMessage: "different addresses",
		},
		{
			name: "flag beats default file", line: "PROPERTIES=" + properties + " kstate state --zookeeper f",
			want: "state zookeeper=f", wantMessage: "KSTATE_PROPERTIES are used at f, although",
		},
		{
			name: "flag beats file", line: "kstate state --zookeeper f --properties " + properties,
			want: "state zookeeper=f",
		},

		// Files and the lab ignore the default cluster.
		{name: "tree file", line: "ZOOKEEPER=e CONTEXT=missing kstate state --tree a", want: "state"},
		{name: "data directory", line: "ZOOKEEPER=e kstate state --zookeeper-data a", want: "state"},
		{name: "journal", line: "ZOOKEEPER=e kstate bundle --journal a", want: "bundle"},
		{
			name: "tree file and context flag", line: "kstate state --tree a --context prod",
			want: "refused", wantMessage: "pass only one of",
		},
		{name: "no arguments", line: "ZOOKEEPER=e CONTEXT=missing READ_RATE=x kstate", want: "lab"},
		{name: "lab with context none", line: "ZOOKEEPER=e kstate lab --context none", want: "lab"},
		{name: "fork", line: "READ_RATE=2 kstate lab --fork f", want: "lab fork=f read-rate=2"},
		{
			name: "fork of a context", line: "kstate lab --context prod",
			want: "lab fork=p1,p2 read-rate=1 in prod/P read-only",
		},

		// Either the variable or the context in use is enough for read-only mode.
		{
			name: "read-only without a context", line: "READ_ONLY=true kstate state --zookeeper f --context none",
			want: "state zookeeper=f read-only",
		},
		{
			name: "read-only beats a writable context", line: "READ_ONLY=true ZOOKEEPER=e kstate state --context tls",
			want: "state zookeeper=t zookeeper-tls=true in tls/ read-only", wantMessage: "KSTATE_ZOOKEEPER differs",
		},
		{
			name: "read-only context beats the variable", line: "READ_ONLY=false kstate state --context prod",
			want: "state " + prod,
		},

		// A variable without effect gets a warning.
		{
			name: "misspelled variable", line: "ZOOKEPER=e kstate state",
			want: "state", wantMessage: "KSTATE_ZOOKEPER has no effect; did you mean KSTATE_ZOOKEEPER?",
		},
		{
			name: "Kafka's name as a variable", line: "ZOOKEEPER_CONNECT=e kstate state",
			want: "state", wantMessage: "did you mean KSTATE_ZOOKEEPER?",
		},
		{
			name: "missing underscore", line: "READONLY=true kstate state",
			want: "state", wantMessage: "did you mean KSTATE_READ_ONLY?",
		},
		{
			name: "flag that has no variable", line: "DRY_RUN=true kstate topics create",
			want: "topics create", wantMessage: "pass --dry-run on the command line",
		},
		{
			name: "variables of kstate's own tests are exempt",
			line: "REAL=1 SWEEP=1 REQUIRE_KAFKA=1 CASES=1 COST_PROFILE=1 DIFF_SEED=1 SIM_HASH=1 TEST_AS_COMMAND=1 SCREEN_CHILD=1 kstate admin",
			want: "admin",
		},

		// Invalid defaults.
		{
			name: "read-only is not a boolean", line: "READ_ONLY=yes kstate state",
			want: "refused", wantMessage: "KSTATE_READ_ONLY must be true or false",
		},
		{
			name: "read rate is not a number", line: "READ_RATE=x kstate state",
			want: "refused", wantMessage: "KSTATE_READ_RATE: --read-rate x: must be a whole number",
		},
		{
			name: "TLS is not a boolean", line: "ZOOKEEPER_TLS=on kstate state",
			want: "refused", wantMessage: "KSTATE_ZOOKEEPER_TLS: --zookeeper-tls must be true or false",
		},
		{
			name: "unknown context", line: "CONTEXT=prd kstate state",
			want:        "refused",
			wantMessage: `KSTATE_CONTEXT: there is no context "prd"; choose one of prod, secret, tls, typo`,
		},
		{
			name: "context has another kind of flag", line: "kstate state --context typo",
			want: "refused", wantMessage: `context typo: "yes" is not a connection flag`,
		},
		{
			name: "context has a password", line: "kstate state --context secret",
			want: "refused", wantMessage: "contexts don't store passwords",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, message := flagsAfterDefaults(t, tt.line)

			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
			if tt.wantMessage == "" && message != "" {
				t.Errorf("got message %q, want none", message)
			}
			checkContains(t, "the message", message, tt.wantMessage)
			checkOmits(t, "the message", message, "hush")
		})
	}

	// The list of contexts marks the two invalid ones, without showing the password.
	list := runKstate(t, "context").wantExit(exitError).wantNotInOutput("hush")
	if got := strings.Count(list.stdout, "not valid"); got != 2 {
		list.errorf("got %d invalid contexts, want 2", got)
	}
}

// flagsAfterDefaults sets a line's variables, parses its command and adds the defaults. It returns
// the summary and any warnings, or "refused" and the error.
func flagsAfterDefaults(t *testing.T, line string) (summary, message string) {
	variables, args, _ := strings.Cut(" "+line+" ", " kstate ")
	for variable := range strings.FieldsSeq(variables) {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv("KSTATE_"+name, value)
	}

	root := commands()
	c, rest, err := root.Find(normalizeArgs(root, strings.Fields(args)))
	if err == nil {
		err = c.ParseFlags(rest)
	}
	if err != nil {
		t.Fatal(err)
	}

	stderr := &strings.Builder{}
	inv := newInvocation(c, nil)
	inv.console.err = stderr
	if err := inv.addDefaults(); err != nil {
		return "refused", err.Error()
	}

	got := []string{commandName(c)}
	for _, name := range []string{"zookeeper", "fork", "bootstrap-server", "read-rate", "zookeeper-tls"} {
		if inv.has(name) {
			got = append(got, name+"="+inv.text(name))
		}
	}
	if inv.savedContext.name != "" {
		got = append(got, "in "+inv.savedContext.name+"/"+inv.savedContext.clusterID)
	}
	if inv.readOnly() {
		got = append(got, "read-only")
	}
	return strings.Join(got, " "), stderr.String()
}
