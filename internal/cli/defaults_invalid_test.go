package cli

import (
	"strings"
	"testing"
)

// These tests cover mistakes in KSTATE_ variables and saved contexts. Of the contexts in
// defaults_helpers_test.go, "typo" has an unsupported flag and "secret" has a password.

func TestVariableWithoutEffectGetsWarning(t *testing.T) {
	runDefaultsCases(t, []defaultsCase{
		{
			name:        "misspelled variable",
			env:         variables{"KSTATE_ZOOKEPER": "e"},
			args:        "state",
			wantCommand: "state",
			want:        resolvedFlags{},
			wantWarning: "KSTATE_ZOOKEPER has no effect; did you mean KSTATE_ZOOKEEPER?",
		},
		{
			name:        "Kafka's name as a variable",
			env:         variables{"KSTATE_ZOOKEEPER_CONNECT": "e"},
			args:        "state",
			wantCommand: "state",
			want:        resolvedFlags{},
			wantWarning: "did you mean KSTATE_ZOOKEEPER?",
		},
		{
			name:        "missing underscore",
			env:         variables{"KSTATE_READONLY": "true"},
			args:        "state",
			wantCommand: "state",
			want:        resolvedFlags{},
			wantWarning: "did you mean KSTATE_READ_ONLY?",
		},
		{
			name:        "flag that has no variable",
			env:         variables{"KSTATE_DRY_RUN": "true"},
			args:        "topics create",
			wantCommand: "topics create",
			want:        resolvedFlags{},
			wantWarning: "pass --dry-run on the command line",
		},
		{
			name: "variables of kstate's own tests are exempt",
			env: variables{
				"KSTATE_REAL": "1", "KSTATE_SWEEP": "1", "KSTATE_REQUIRE_KAFKA": "1",
				"KSTATE_CASES": "1", "KSTATE_COST_PROFILE": "1", "KSTATE_DIFF_SEED": "1",
				"KSTATE_SIM_HASH": "1", "KSTATE_TEST_AS_COMMAND": "1", "KSTATE_SCREEN_CHILD": "1",
			},
			args:        "admin",
			wantCommand: "admin",
			want:        resolvedFlags{},
		},
	})
}

func TestInvalidDefaultIsRefused(t *testing.T) {
	runDefaultsCases(t, []defaultsCase{
		{
			name:    "read-only is not a boolean",
			env:     variables{"KSTATE_READ_ONLY": "yes"},
			args:    "state",
			wantErr: "KSTATE_READ_ONLY must be true or false",
		},
		{
			name:    "read rate is not a number",
			env:     variables{"KSTATE_READ_RATE": "x"},
			args:    "state",
			wantErr: "KSTATE_READ_RATE: --read-rate x: must be a whole number",
		},
		{
			name:    "TLS is not a boolean",
			env:     variables{"KSTATE_ZOOKEEPER_TLS": "on"},
			args:    "state",
			wantErr: "KSTATE_ZOOKEEPER_TLS: --zookeeper-tls must be true or false",
		},
		{
			name:    "unknown context",
			env:     variables{"KSTATE_CONTEXT": "prd"},
			args:    "state",
			wantErr: `KSTATE_CONTEXT: there is no context "prd"; choose one of prod, secret, tls, typo`,
		},
		{
			name:    "context has another kind of flag",
			args:    "state --context typo",
			wantErr: `context typo: "yes" is not a connection flag`,
		},
		{
			name:    "context has a password",
			args:    "state --context secret",
			wantErr: "contexts don't store passwords",
		},
	})
}

func TestContextListMarksInvalidContexts(t *testing.T) {
	useSavedContexts(t)

	list := runKstate(t, "context").wantExit(exitError).wantNotInOutput(savedPassword)

	if got := strings.Count(list.stdout, "not valid"); got != 2 {
		list.errorf("got %d invalid contexts, want 2", got)
	}
}
