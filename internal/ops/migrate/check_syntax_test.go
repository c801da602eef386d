package migrate

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/internal/testkit/texttest"
	"kstate/internal/util/userfile"
)

// Each case puts one mistake, or something that looks like one, into a valid file from
// config_helpers_test.go. Check must reject the file if Kafka would.
func TestCheckValidatesFileLikeKafka(t *testing.T) {
	tests := []struct {
		name        string
		file        map[string]string
		remove      string // a setting to remove from the file
		firstLine   string // a line to put at its top
		wantOutcome Outcome
		want        []string // phrases of the report, in order
		wantAbsent  []string
	}{
		{
			name:        "byte order mark before a setting",
			file:        hybridFile,
			remove:      migrationFlagSetting,
			firstLine:   "\ufeff" + migrationFlagSetting + "=true",
			wantOutcome: Waits,
			want:        []string{"line 1 has a byte order mark"},
		},
		{
			name:        "byte order mark before a comment",
			file:        hybridFile,
			firstLine:   "\ufeff# a comment",
			wantOutcome: GoesThrough,
			want:        []string{"goes through"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "no broker ID",
			file:        hybridFile,
			remove:      "broker.id",
			wantOutcome: Waits,
			want:        []string{"missing: broker.id"},
		},
		{
			name:        "negative broker ID",
			file:        hybridFile,
			remove:      "broker.id",
			firstLine:   "broker.id=-1",
			wantOutcome: Waits,
			want:        []string{"line 1: broker.id is -1"},
		},
		{
			name:        "broker ID in the range of generated IDs",
			file:        hybridFile,
			remove:      "broker.id",
			firstLine:   "broker.id=1001",
			wantOutcome: Waits,
			want:        []string{"Set broker.id.generation.enable=false"},
		},
		{
			name:        "no broker ID in a file with placeholders",
			file:        hybridFile,
			remove:      "broker.id",
			firstLine:   "log.dirs=${DATA}",
			wantOutcome: Unknown,
			want:        []string{"lacks a setting that Kafka needs: broker.id"},
		},
		{
			name:        "node ID differs from broker ID",
			file:        hybridFile,
			firstLine:   "node.id=2",
			wantOutcome: Waits,
			want:        []string{"node.id is 2, and broker.id is 1"},
		},
		{
			name:        "voters without IDs",
			file:        hybridFile,
			remove:      votersSetting,
			firstLine:   votersSetting + "=a:1,b:1",
			wantOutcome: Waits,
			want:        []string{"not ID@HOST:PORT"},
		},
		{
			name:        "bootstrap servers instead of voters",
			file:        hybridFile,
			remove:      votersSetting,
			firstLine:   quorumBootstrapSetting + "=a:1, [::1]:1",
			wantOutcome: GoesThrough,
			want:        []string{"goes through"},
			wantAbsent:  []string{"error"},
		},
		{
			name:        "semicolon in zookeeper.connect",
			file:        hybridFile,
			remove:      "zookeeper.connect",
			firstLine:   "zookeeper.connect=a:1;b:1",
			wantOutcome: Waits,
			want:        []string{"not HOST:PORT"},
		},
		{
			name:        "advertised listener doesn't exist",
			file:        hybridFile,
			firstLine:   "advertised.listeners=PLAINTEXT://a:1,SSL://a:2",
			wantOutcome: Waits,
			want:        []string{"has SSL, which listeners lacks"},
		},
		{
			name:        "inter-broker listener doesn't exist",
			file:        hybridFile,
			firstLine:   "inter.broker.listener.name=CONTROLLER",
			wantOutcome: Waits,
			want:        []string{"the broker has only PLAINTEXT"},
		},
		{
			name:        "advertised address is 0.0.0.0",
			file:        hybridFile,
			firstLine:   "advertised.listeners=PLAINTEXT://0.0.0.0:1",
			wantOutcome: Waits,
			want:        []string{"has 0.0.0.0"},
		},
		{
			name:        "JAAS config without a semicolon",
			file:        hybridFile,
			firstLine:   `listener.name.a.plain.sasl.jaas.config=a.Module required password="hush"`,
			wantOutcome: Waits,
			want:        []string{"line 1: listener.name.a.plain.sasl.jaas.config does not parse"},
			wantAbsent:  []string{"hush"},
		},
		{
			name:        "comment after a value",
			file:        hybridFile,
			firstLine:   "log.dirs=/a # fast disk",
			wantOutcome: Waits,
			want:        []string{"log.dirs is"},
		},
		{
			name:        "capitalized role",
			file:        controllerFile,
			remove:      rolesSetting,
			firstLine:   "process.roles=Controller",
			wantOutcome: Waits,
			want:        []string{`line 1: process.roles is "Controller"`},
			wantAbsent:  []string{"differs"},
		},
		{
			name:        "controller without listeners",
			file:        controllerFile,
			remove:      "listeners",
			wantOutcome: Waits,
			want:        []string{"missing: listeners"},
		},
		{
			name:        "controller with a broker's listener",
			file:        controllerFile,
			remove:      "listeners",
			firstLine:   "listeners=CONTROLLER://:1,PLAINTEXT://:2",
			wantOutcome: Waits,
			want:        []string{"a controller may only have"},
		},
		{
			name:        "controller listener name in lower case",
			file:        controllerFile,
			remove:      controllerListenersSetting,
			firstLine:   controllerListenersSetting + "=controller",
			wantOutcome: Waits,
			want:        []string{"and listeners has CONTROLLER"},
		},
		{
			name:        "controller with a control plane listener",
			file:        controllerFile,
			firstLine:   "control.plane.listener.name=PLAINTEXT",
			wantOutcome: Waits,
			want:        []string{"KRaft has no control.plane"},
		},
		{
			name:        "KRaft broker with a controller's ID",
			file:        kraftFile,
			remove:      "node.id",
			firstLine:   "node.id=3000",
			wantOutcome: Breaks,
			want:        []string{"lists as a controller"},
		},
		{
			name:        "KRaft broker listens on the controller listener",
			file:        kraftFile,
			firstLine:   "listeners=PLAINTEXT://:1,CONTROLLER://:2",
			wantOutcome: Breaks,
			want:        []string{"to which a broker only connects"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			report := reportOn(t, mustParseFile(t, tt.firstLine, withoutSetting(tt.file, tt.remove)))

			if report.Outcome != tt.wantOutcome {
				t.Errorf("outcome = %s, want %s", report.Outcome, tt.wantOutcome)
			}
			text := reportText(t, report)
			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}

// mustParseFile parses a properties file that consists of firstLine and the settings.
func mustParseFile(t *testing.T, firstLine string, settings map[string]string) []Process {
	t.Helper()
	text := firstLine + "\n"
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		text += name + "=" + settings[name] + "\n"
	}

	file, err := config.ParseProperties(userfile.Stream("", strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := file.Processes()
	if err != nil {
		t.Fatal(err)
	}
	processes, err := ProcessesInFile("F", parsed)
	if err != nil {
		t.Fatal(err)
	}
	return processes
}

func TestProcessesInFileRejectsSettingsFromBrokerLog(t *testing.T) {
	_, err := ProcessesInFile("F", []config.Process{{Values: hybridFile, Form: config.BrokersLog}})
	if want := "KafkaConfig values"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("ProcessesInFile error = %v, want one that mentions %q", err, want)
	}
}

func TestProcessesInFileRejectsUnrecognizedFile(t *testing.T) {
	tests := map[string]map[string]string{
		"empty":                 {},
		"no Kafka settings":     {"replicaCount": "3"},
		"only a placeholder":    {"node.id": "${ID}"},
		"quoted migration flag": {"broker.id": "1", "zookeeper.metadata.migration.enable": `"true"`},
	}
	for name, values := range tests {
		t.Run(name, func(t *testing.T) {
			if _, err := ProcessesInFile("file", []config.Process{{Values: values}}); err == nil {
				t.Errorf("ProcessesInFile(%v) succeeded, want an error", values)
			}
		})
	}
}
