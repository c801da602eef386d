package config

import (
	"strings"
	"testing"
)

// A missed min.insync.replicas would take its default of 1, and a broker would seem safe to stop.

const composeBroker = "services:\n  k1:\n    environment:\n    - KAFKA_BROKER_ID=1\n"

func TestVariableIsReadBesideOtherText(t *testing.T) {
	const variables = "KAFKA_BROKER_ID=1\nKAFKA_MIN_INSYNC_REPLICAS=3\n"
	const composeFile = composeBroker + "    - KAFKA_MIN_INSYNC_REPLICAS=3\n"
	files := map[string]string{
		"PowerShell":              "$env:KAFKA_BROKER_ID=\"1\"\n$env:KAFKA_MIN_INSYNC_REPLICAS = \"3\"\n",
		"PowerShell in one line":  "$Env:KAFKA_BROKER_ID = 1 ; $Env:KAFKA_MIN_INSYNC_REPLICAS = '3';",
		"old value in a comment":  "KAFKA_BROKER_ID=1\nKAFKA_MIN_INSYNC_REPLICAS=3 # was KAFKA_MIN_INSYNC_REPLICAS=1",
		"references":              variables + "echo $KAFKA_LOG_DIRS ${KAFKA_NODE_ID} /run/KAFKA_SSL_KEY_PASSWORD",
		"command exports the ID":  composeFile + "    command: export KAFKA_BROKER_ID=${HOSTNAME##*-} && run\n",
		"prompt with an escape":   `PS1=\u@\h` + "\n" + variables,
		"volume with an escape":   composeFile + `    volumes: [D:\kafka\users:/data]`,
		"unused with an escape":   variables + `KAFKA_HOME=D:\kafka\users`,
		"manifest with an escape": "apiVersion: v1\ndata:\n  a: D:\\users\n  b: |\n    min.insync.replicas=3\n",
	}
	for name, saved := range files {
		broker, err := brokerInFile(saved)

		if got := broker.Texts()[MinISR]; err != nil || got != "3" {
			t.Errorf("%s: got min.insync.replicas=%q and the error %v, want 3", name, got, err)
		}
	}
}

func TestVariableThatIsNotReadIsNamed(t *testing.T) {
	const id = "KAFKA_BROKER_ID=1\n"
	tests := []struct{ name, saved, wantLine string }{
		{"PowerShell with braces", id + `${env:KAFKA_MIN_INSYNC_REPLICAS} = "3"`, "line 2"},
		{"shell's default", id + ": ${KAFKA_MIN_INSYNC_REPLICAS:=3}", "line 2"},
		{"attached to its flag", "docker run -e KAFKA_BROKER_ID=1 -eKAFKA_MIN_INSYNC_REPLICAS=3 kafka", "line 1"},
		{"passed on from the host", "docker run -e KAFKA_BROKER_ID=1 -e KAFKA_MIN_INSYNC_REPLICAS kafka", "line 1"},
		{"mapping in a list", composeBroker + "    - KAFKA_MIN_INSYNC_REPLICAS: 3\n", "line 5"},
		{"spaces in a list", composeBroker + "    - KAFKA_MIN_INSYNC_REPLICAS = 3\n", "line 5"},
		{"missing dash", composeBroker + "      KAFKA_MIN_INSYNC_REPLICAS=3\n", "line 4"},
		{"exported by a command", composeBroker + "    command: export KAFKA_MIN_INSYNC_REPLICAS=3 && run\n", "line 5"},
	}
	for _, tt := range tests {
		_, err := brokerInFile(tt.saved)

		if want := tt.wantLine + " names KAFKA_MIN_INSYNC_REPLICAS"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want one with %q", tt.name, err, want)
		}
	}
}

func TestBadEscapeStillRejectsPropertiesFile(t *testing.T) {
	_, err := brokerInFile("broker.id=1\n" + `unknown=D:\users`)

	if err == nil || !strings.Contains(err.Error(), "line 2: four hexadecimal digits") {
		t.Errorf("got the error %v, want one about the escape in line 2", err)
	}
}
