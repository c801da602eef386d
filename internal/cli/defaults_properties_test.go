package cli

import (
	"testing"
)

// The setting zookeeper.connect, in a properties file or an override, names a cluster too. kstate must
// not mix it up with another cluster from a variable or a saved context. The context prod has the
// ZooKeeper servers p1,p2 (see defaults_helpers_test.go).
func TestZooKeeperConnectMustAgreeWithOtherSources(t *testing.T) {
	properties := writeTempFile(t, "server.properties", "zookeeper.connect=e:2181\n")

	runDefaultsCases(t, []defaultsCase{
		{
			name:    "file differs from variable",
			env:     variables{"KSTATE_ZOOKEEPER": "f"},
			args:    "state --properties " + properties,
			wantErr: "and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name:    "file differs from context variable",
			env:     variables{"KSTATE_CONTEXT": "prod"},
			args:    "state --properties " + properties,
			wantErr: "and context prod have different addresses",
		},
		{
			name:    "override differs from variable",
			env:     variables{"KSTATE_ZOOKEEPER": "f"},
			args:    "control --override zookeeper.connect=e",
			wantErr: "and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name:        "default file alone",
			env:         variables{"KSTATE_PROPERTIES": properties},
			args:        "state",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "e:2181"},
		},
		{
			name:        "file agrees with variable",
			env:         variables{"KSTATE_ZOOKEEPER": "e"},
			args:        "state --properties " + properties,
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "e"},
		},
		{
			name:    "file differs from context flag",
			args:    "state --context prod --properties " + properties,
			wantErr: "If they are the same cluster, add --zookeeper p1,p2",
		},
		{
			name:        "flag settles the conflict",
			args:        "state --context prod --zookeeper p1,p2 --properties " + properties,
			wantCommand: "state",
			want:        prodFlags,
		},
		{
			name:    "default file differs from context",
			env:     variables{"KSTATE_CONTEXT": "prod", "KSTATE_PROPERTIES": properties},
			args:    "state",
			wantErr: "and context prod have different addresses",
		},
		{
			name:    "default file differs from variable",
			env:     variables{"KSTATE_ZOOKEEPER": "f", "KSTATE_PROPERTIES": properties},
			args:    "state",
			wantErr: "and KSTATE_ZOOKEEPER have different addresses",
		},
		{
			name:        "default file shares a server",
			env:         variables{"KSTATE_ZOOKEEPER": "e,f", "KSTATE_PROPERTIES": properties},
			args:        "state",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "e,f"},
		},
		{
			name:    "default file has another chroot",
			env:     variables{"KSTATE_ZOOKEEPER": "e/other", "KSTATE_PROPERTIES": properties},
			args:    "state",
			wantErr: "different addresses",
		},
		{
			name:        "flag beats default file",
			env:         variables{"KSTATE_PROPERTIES": properties},
			args:        "state --zookeeper f",
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "f"},
			wantWarning: "KSTATE_PROPERTIES are used at f, although",
		},
		{
			name:        "flag beats file",
			args:        "state --zookeeper f --properties " + properties,
			wantCommand: "state",
			want:        resolvedFlags{zooKeeper: "f"},
		},
	})
}
