package config

import "testing"

// In place of a server.properties, an operator may pass the definition of a container. Its
// KAFKA_* environment variables then become the broker's settings.

// readBroker parses text and returns the settings of its broker, or of the first if several agree.
func readBroker(t *testing.T, text string) (Process, error) {
	t.Helper()
	processes, err := mustParseProperties(t, text).Processes()
	if err != nil {
		return Process{}, err
	}
	return OneBroker(processes)
}

// composeFile defines two brokers. Tests append lines to the second.
const composeFile = `x-common: &common
  KAFKA_MIN_INSYNC_REPLICAS: 2
services:
  a:
    environment: {<<: *common, KAFKA_BROKER_ID: 1}
  b:
    environment:
      <<: *common
      KAFKA_BROKER_ID: 2
`

func TestContainerVariablesBecomeSettings(t *testing.T) {
	want := map[string]string{"broker.id": "1", MinISR: "2"}
	tests := []struct{ name, text string }{
		{"env file", "PATH=/bin\nKAFKA_BROKER_ID=1\nKAFKA_MIN_INSYNC_REPLICAS='2' # two\n#KAFKA_NUM_PARTITIONS=3"},
		{"shell exports", "export KAFKA_CFG_BROKER_ID=\"1\"\nexport KAFKA_CFG_MIN_INSYNC_REPLICAS=2"},
		{"docker run", "docker run -e KAFKA_BROKER_ID=1 \\\n --env \"KAFKA_MIN_INSYNC_REPLICAS=2\" kafka"},
		{"docker inspect", `[{"Config":{"Env":["KAFKA_BROKER_ID=1","KAFKA_MIN_INSYNC_REPLICAS=2"]}}]`},
		{"badly indented YAML excerpt", "KAFKA_BROKER_ID: '1'\n      KAFKA_MIN_INSYNC_REPLICAS: 2"},
		{"Compose list", "environment:\n- KAFKA_BROKER_ID=1\n- 'KAFKA_MIN_INSYNC_REPLICAS=2'"},
		{"Compose file with an anchor", composeFile},
		{"Kubernetes manifests", "port: 1\n---\n" +
			"env:\n- name: KAFKA_BROKER_ID\n  value: '1'\n- {value: '2', name: KAFKA_MIN_INSYNC_REPLICAS}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			broker, err := readBroker(t, tt.text)
			if err != nil {
				t.Fatal(err)
			}
			checkEqual(t, "settings", broker.Values, want)
		})
	}
}

// Kafka ignores such a line in a server.properties, so kstate must too.
func TestContainerVariableInPropertiesFileIsIgnored(t *testing.T) {
	broker, err := readBroker(t, "broker.id=1\nKAFKA_MIN_INSYNC_REPLICAS=2")
	if err != nil {
		t.Fatal(err)
	}

	checkEqual(t, "broker.id", broker.Values["broker.id"], "1")
	checkEqual(t, MinISR, broker.Values[MinISR], "")
}

func TestAmbiguousContainerSettingsAreRejected(t *testing.T) {
	tests := []struct{ name, text, wantErr string }{
		{"brokers disagree", composeFile + "      KAFKA_MIN_INSYNC_REPLICAS: 1", "a and b differ in min.insync.replicas"},
		{"Compose refers to an env file", composeFile + "    env_file: more.env", "env_file"},
		{"override in the command", composeFile + "    command: start --override a=b", "--override"},
		{"override in the arguments", composeFile + "    args: [--override, a=b]", "--override"},
		{"docker run refers to an env file", "docker run --env-file f -e KAFKA_BROKER_ID=1 i", "--env-file"},
		{"variable is set twice", "KAFKA_BROKER_ID=1\nKAFKA_BROKER_ID=2", "several containers"},
		{"Helm template", "{{ if .x }}\n- name: KAFKA_BROKER_ID\n  value: 1", "line 2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := readBroker(t, tt.text)
			checkErrorContains(t, err, tt.wantErr)
		})
	}
}
