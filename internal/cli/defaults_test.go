package cli

import (
	"strings"
	"testing"
)

// A connection flag can come from the command line, a KSTATE_ variable or a saved context. These tests
// check which source wins. They connect to nothing. The saved contexts (see defaults_helpers_test.go) are:
//
//	prod  ZooKeeper p1,p2, broker pb:1, read rate 1, cluster ID P, read-only; this is prodFlags
//	tls   ZooKeeper t with TLS, and no cluster ID

func TestConnectionFlagPrecedence(t *testing.T) {
	runDefaultsCases(t, []defaultsCase{
		{
			name:        "variables only",
			env:         variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_READ_RATE": "2", "KSTATE_ZOOKEEPER_TLS": "1"},
			args:        "state",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "e", readRate: "2", tls: "true"},
		},
		{
			name:        "flag beats variable",
			env:         variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_READ_RATE": "2"},
			args:        "state --read-rate 3",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "e", readRate: "3"},
		},
		{
			name:        "context after the command",
			args:        "state --context prod",
			wantCommand: "state",
			want:        prodFlags,
		},
		{
			name:        "context before the command",
			args:        "--context prod state",
			wantCommand: "state",
			want:        prodFlags,
		},
		{
			name:        "context without a command",
			args:        "--context=prod --ascii",
			wantCommand: "observe",
			want:        prodFlags,
		},
		{
			name:        "context from a variable",
			env:         variables{"KSTATE_CONTEXT": "prod"},
			args:        "state",
			wantCommand: "state",
			want:        prodFlags,
		},
		{
			name:        "context flag beats its variable",
			env:         variables{"KSTATE_CONTEXT": "tls"},
			args:        "state --context prod",
			wantCommand: "state",
			want:        prodFlags,
		},
		{
			name:        "context none",
			env:         variables{"KSTATE_CONTEXT": "prod"},
			args:        "state --context none",
			wantCommand: "state",
			want:        resolvedFlags{},
		},
		{
			name:        "variable beats context",
			env:         variables{"KSTATE_CONTEXT": "tls", "KSTATE_READ_RATE": "2", "KSTATE_ZOOKEEPER_TLS": "false"},
			args:        "state",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "t", readRate: "2", context: "tls"},
		},
	})
}

func TestAddressesOfTwoClustersAreNotMixed(t *testing.T) {
	runDefaultsCases(t, []defaultsCase{
		{
			name:        "flag differs from variable",
			env:         variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_BOOTSTRAP_SERVER": "eb:1", "KSTATE_READ_RATE": "2"},
			args:        "state --zookeeper f",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "f", readRate: "2"},
		},
		{
			name:        "flag only adds the default port",
			env:         variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_BOOTSTRAP_SERVER": "eb:1"},
			args:        "state --zookeeper e:2181",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "e:2181", bootstrapServer: "eb:1"},
		},
		{
			name:        "context flag differs from ZooKeeper variable",
			env:         variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_READ_RATE": "2"},
			args:        "state --context prod",
			wantCommand: "state",
			want:        prodFlags,
			wantWarning: "KSTATE_ZOOKEEPER differs from context prod",
		},
		{
			name:        "context flag differs from broker variable",
			env:         variables{"KSTATE_BOOTSTRAP_SERVER": "eb:1"},
			args:        "state --context prod",
			wantCommand: "state",
			want:        prodFlags,
			wantWarning: "KSTATE_BOOTSTRAP_SERVER differs",
		},
		{
			name:    "two variables differ",
			env:     variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_CONTEXT": "prod"},
			args:    "state",
			wantErr: "KSTATE_CONTEXT and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name:        "flag differs from context variable",
			env:         variables{"KSTATE_CONTEXT": "prod"},
			args:        "state --zookeeper f",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "f", readOnly: true},
			wantWarning: "context prod from KSTATE_CONTEXT is not used",
		},
		{
			name:        "flag reorders the context's servers",
			env:         variables{"KSTATE_CONTEXT": "prod"},
			args:        "state --zookeeper p2:2181,p1",
			wantCommand: "state",
			want: resolvedFlags{
				zooKeeper: "p2:2181,p1", bootstrapServer: "pb:1", readRate: "1",
				context: "prod", clusterID: "P", readOnly: true,
			},
		},
		{
			name:        "other address for a context with an ID",
			args:        "state --context prod --zookeeper p3",
			wantCommand: "state",
			want: resolvedFlags{
				zooKeeper: "p3", bootstrapServer: "pb:1", readRate: "1",
				context: "prod", clusterID: "P", readOnly: true,
			},
		},
		{
			name:    "other address for a context without an ID",
			args:    "state --context tls --zookeeper f",
			wantErr: "does not know its cluster's id",
		},
	})
}

func TestFilesAndLabIgnoreDefaultCluster(t *testing.T) {
	runDefaultsCases(t, []defaultsCase{
		{
			name:        "tree file",
			env:         variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_CONTEXT": "missing"},
			args:        "state --tree a",
			wantCommand: "state",
			want:        resolvedFlags{},
		},
		{
			name:        "data directory",
			env:         variables{"KSTATE_ZOOKEEPER": "e"},
			args:        "state --zookeeper-data a",
			wantCommand: "state",
			want:        resolvedFlags{},
		},
		{
			name:        "journal",
			env:         variables{"KSTATE_ZOOKEEPER": "e"},
			args:        "bundle --journal a",
			wantCommand: "bundle",
			want:        resolvedFlags{},
		},
		{
			name:    "tree file and context flag",
			args:    "state --tree a --context prod",
			wantErr: "pass only one of",
		},
		{
			name:        "no arguments",
			env:         variables{"KSTATE_ZOOKEEPER": "e", "KSTATE_CONTEXT": "missing", "KSTATE_READ_RATE": "x"},
			wantCommand: "lab",
			want:        resolvedFlags{},
		},
		{
			name:        "lab with context none",
			env:         variables{"KSTATE_ZOOKEEPER": "e"},
			args:        "lab --context none",
			wantCommand: "lab",
			want:        resolvedFlags{},
		},
		{
			name:        "fork",
			env:         variables{"KSTATE_READ_RATE": "2"},
			args:        "lab --fork f",
			wantCommand: "lab",
			want:        resolvedFlags{fork: "f", readRate: "2"},
		},
		{
			name:        "fork of a context",
			args:        "lab --context prod",
			wantCommand: "lab",
			want: resolvedFlags{
				fork: "p1,p2", readRate: "1",
				context: "prod", clusterID: "P", readOnly: true,
			},
		},
	})
}

func TestEitherVariableOrContextMakesCommandReadOnly(t *testing.T) {
	runDefaultsCases(t, []defaultsCase{
		{
			name:        "read-only without a context",
			env:         variables{"KSTATE_READ_ONLY": "true"},
			args:        "state --zookeeper f --context none",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "f", readOnly: true},
		},
		{
			name:        "read-only beats a writable context",
			env:         variables{"KSTATE_READ_ONLY": "true", "KSTATE_ZOOKEEPER": "e"},
			args:        "state --context tls",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "t", tls: "true", context: "tls", readOnly: true},
			wantWarning: "KSTATE_ZOOKEEPER differs",
		},
		{
			name:        "read-only context beats the variable",
			env:         variables{"KSTATE_READ_ONLY": "false"},
			args:        "state --context prod",
			wantCommand: "state",
			want:        prodFlags,
		},
	})
}

// The properties may turn TLS on, so the password must not be sent without them.
func TestDigestVariableIsDroppedWithPropertiesVariable(t *testing.T) {
	t.Setenv("KSTATE_ZOOKEEPER", "e")
	t.Setenv("KSTATE_PROPERTIES", "server.properties")
	t.Setenv("KSTATE_ZOOKEEPER_DIGEST", "u:"+savedPassword)
	inv := mustParseArgs(t, "state --zookeeper tunnel")
	var warnings strings.Builder
	inv.console.err = &warnings

	if err := inv.addDefaults(); err != nil {
		t.Fatal(err)
	}

	if inv.has(zookeeperDigestFlag) {
		t.Error("the digest login is used without the properties")
	}
	checkContains(t, "the warnings", warnings.String(), "KSTATE_ZOOKEEPER_DIGEST are not used")
}
