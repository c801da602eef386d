package config

import (
	"strings"
	"testing"
)

func TestVariablesAreDecodedLikeProperties(t *testing.T) {
	const id = "KAFKA_BROKER_ID=1\n"
	const service = "k1:\n  environment:\n    KAFKA_BROKER_ID: 1\n    "
	tests := []struct{ name, saved, want string }{
		{"env", id + `KAFKA_RULE=a\\.b`, `a\.b`},
		{"single backslash", id + `KAFKA_RULE=a\.b`, "a.b"},
		{"Unicode escape", id + `KAFKA_RULE=\u00e4`, "ä"},
		{"UTF-8, which the broker reads as ISO 8859-1", id + "KAFKA_RULE=ä", "Ã¤"},
		{"Bitnami", id + `KAFKA_CFG_RULE=a\\.b`, `a\.b`},
		{"Compose", service + `KAFKA_RULE: 'a\\.b'`, `a\.b`},
		{"continued lines in Compose", service + "KAFKA_RULE: |\n      a \\\n        b\n", "a b"},
		{"lines that are not continued", service + "KAFKA_RULE: |\n      a\n      b\n", "a"},
		{"docker inspect", `[{"Config":{"Env":["KAFKA_BROKER_ID=1","KAFKA_RULE=a\\\\.b"]}}]`, `a\.b`},
		{"single quotes", id + `export KAFKA_RULE='a\\.b'`, `a\.b`},
		{"double quotes", id + `declare -x KAFKA_RULE="a\\\\.b\$"`, `a\.b$`},
		{"bare word", `docker run -e KAFKA_BROKER_ID=1 -e KAFKA_RULE=a\\\\.b kafka`, `a\.b`},
		{"quoted flag value", `docker run -e KAFKA_BROKER_ID=1 -e 'KAFKA_RULE=a\\.b' kafka`, `a\.b`},
		{"options for the JVM", service + `KAFKA_OPTS: "-Da=C:\\users"` + "\n    KAFKA_RULE: a", "a"},
	}
	for _, tt := range tests {
		broker, err := brokerInFile(tt.saved)

		if got := broker.Texts()["rule"]; err != nil || got != tt.want {
			t.Errorf("%s: got %q and the error %v, want %q", tt.name, got, err, tt.want)
		}
	}
}

func TestVariableWithBadEscapeIsNamed(t *testing.T) {
	_, err := brokerInFile(`{"Env":["KAFKA_LOG_DIRS=C:\\users"]}`)

	if err == nil || !strings.Contains(err.Error(), "the variable for log.dirs") {
		t.Errorf("got the error %v, want one that names log.dirs", err)
	}
}
